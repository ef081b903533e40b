package archiver

import (
	"encoding/binary"
	"fmt"

	"github.com/starling-realtime/starling/gateway/base/codec"
	"github.com/starling-realtime/starling/gateway/store/history/log"
	"github.com/starling-realtime/starling/gateway/store/postgres"
	"github.com/starling-realtime/starling/hub"
)

// Encode returns the status as a frame for other gateways.
func (s *Status) Encode() []byte {
	flags := codec.Flag(s.Reaches, 1) | codec.Flag(s.IsShared, 2) | codec.Flag(len(s.Doubled) > 0, 4) |
		codec.Flag(s.Rewound != 0, 8)
	b := append([]byte{flags}, s.Token[:]...)
	b = binary.BigEndian.AppendUint64(b, s.Kept)
	b = binary.BigEndian.AppendUint64(b, s.Epoch)
	b = appendLogs(b, s.Logs)
	if len(s.Doubled) > 0 {
		b = binary.AppendUvarint(b, uint64(len(s.Doubled)))
	}
	for _, channel := range s.Doubled {
		b = codec.AppendText(b, channel)
	}
	if s.Rewound != 0 {
		b = binary.AppendUvarint(b, uint64(s.Rewound))
	}
	return b
}

// DecodeStatus is the inverse of [Status.Encode].
func DecodeStatus(body []byte) (*Status, error) {
	r := codec.NewReader(body)
	flags := r.Byte()
	s := &Status{Reaches: flags&1 != 0, IsShared: flags&2 != 0}
	for i := range s.Token {
		s.Token[i] = r.Byte()
	}
	s.Kept, s.Epoch = r.Uint64(), r.Uint64()
	s.Logs = readLogs(r)
	if flags&4 != 0 {
		for n := r.Count(); n > 0 && r.Err == nil; n-- {
			s.Doubled = append(s.Doubled, r.Text())
		}
	}
	if flags&8 != 0 {
		s.Rewound = int64(r.Uvarint())
	}
	if r.Err != nil {
		return nil, fmt.Errorf("reading what the archive has: %w", r.Err)
	}
	return s, nil
}

const progressVersion = 1

// losses are the reasons why the history refuses some offsets.
type losses struct {
	breaks []uint64
	lapses []log.Lapse
}

// encodeProgress encodes what the archive stores with a batch: how much of each log it has, and the
// losses of the history.
func encodeProgress(s *Status, l losses) []byte {
	b := binary.BigEndian.AppendUint64([]byte{progressVersion}, s.Kept)
	b = codec.AppendUint64s(b, l.breaks)
	b = appendLogs(b, s.Logs)
	if len(l.lapses) > 0 {
		b = log.AppendLapses(b, l.lapses)
	}
	return b
}

// decodeProgress decodes it. An empty archive has nothing.
func decodeProgress(p postgres.Progress) (has *Status, l losses, err error) {
	has = &Status{Token: p.Token}
	if p.Token == (postgres.Token{}) {
		return has, l, nil
	}
	r := codec.NewReader(p.Logs)
	v := r.Byte()
	if v != progressVersion {
		return nil, l, fmt.Errorf("unknown version of the archive's progress: %d", v)
	}
	has.Kept, l.breaks = r.Uint64(), r.Uint64s()
	has.Logs, l.lapses = readLogs(r), log.ReadLapses(r)
	if r.Err != nil {
		return nil, losses{}, fmt.Errorf("reading the archive's progress: %w", r.Err)
	}
	return has, l, nil
}

// decodeOthers decodes the last batches of other gateways. It skips those of unknown versions.
func decodeOthers(batches []postgres.Progress) (list []Past) {
	for _, p := range batches {
		has, _, err := decodeProgress(p)
		if err == nil {
			list = append(list, Past{Logs: has.Logs, Clean: p.Clean, Token: p.Token})
		}
	}
	return list
}

func appendLogs(b []byte, logs []log.Progress) []byte {
	b = binary.AppendUvarint(b, uint64(len(logs)))
	for _, l := range logs {
		b = binary.BigEndian.AppendUint64(b, uint64(l.Boot))
		b = codec.AppendUvarints(b, l.Number, l.Missed, uint64(l.Seen))
	}
	return b
}

func readLogs(r *codec.Reader) (logs []log.Progress) {
	for n := r.Count(); n > 0 && r.Err == nil; n-- {
		logs = append(logs, log.Progress{
			Boot: hub.Boot(r.Uint64()), Number: r.Uvarint(), Missed: r.Uvarint(), Seen: int64(r.Uvarint()),
		})
	}
	return logs
}
