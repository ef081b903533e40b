package gateway_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// written returns the number of writes to sockets and of frames in them so far.
func (s *server) written() (writes, frames int) {
	s.t.Helper()
	_, text := s.get("/metrics")
	for line := range strings.Lines(text) {
		_, _ = fmt.Sscanf(line, "starling_fanout_writes_total %d", &writes)
		_, _ = fmt.Sscanf(line, "starling_fanout_frames_total %d", &frames)
	}
	return writes, frames
}

// A single publish is written by the goroutine that read it. The publisher gets the event and the
// reply in one write.
func TestSinglePublishIsWrittenWithItsReply(t *testing.T) {
	s := serve(t, nil)
	ann := s.member("ann")
	ann.join("room")
	eventually(t, func() bool { // on a stalled machine, two messages may arrive at once
		writes, frames := s.written()
		ann.say(`{"type":"publish","id":"p","payload":{"channel":"room","type":"chat","except":"none","payload":1}}`)
		ann.expect("chat")
		ann.expect("reply")
		afterWrites, afterFrames := s.written()
		return afterFrames-frames == 2 && afterWrites-writes == 1
	}, "two frames in one write")
}

// Back-to-back publishes are left to the writers, which batch them.
func TestBackToBackPublishesAreBatched(t *testing.T) {
	const burst = 500
	s := serve(t, nil)
	ann := s.member("ann")
	ann.join("room")
	s.metric(`starling_fanout_frames_total 3`) // counted after the client has received them
	writes, _ := s.written()
	var all []byte
	for i := range burst {
		text := fmt.Sprintf(`{"type":"publish","payload":{"channel":"room","type":"chat","except":"none","payload":%d}}`, i)
		require.Less(t, len(text), 126)
		all = append(all, 0x81, 0x80|byte(len(text)), 0, 0, 0, 0) // masked with zeros
		all = append(all, text...)
	}
	_, err := ann.NetConn().Write(all)
	require.NoError(t, err)
	for i := range burst {
		require.Equal(t, fmt.Sprint(i), string(ann.expect("chat").Payload))
	}
	s.metric(fmt.Sprintf(`starling_fanout_frames_total %d`, 3+burst))
	afterWrites, _ := s.written()
	require.Less(t, afterWrites-writes, burst)
}
