package archive

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"encoding/binary"
	"maps"
	"slices"
)

// A Batch is written completely or not at all.
type Batch struct {
	// After is the token of the batch before, by this gateway or another one. If the database does not
	// have it, [Archive.Write] fails with [ErrLost]. Zero disables the check.
	After Token
	// Messages can be new, edited or deleted, in any order, and stored already. Of two versions of a
	// message, the one with the higher Rev remains. A deleted message stays deleted, and keeps neither
	// Info nor Extra, nor its Sender if a version without one is deleted, too.
	Messages []Message
	Gaps     []Gap
	// Logs says how far each gateway's log is stored after this batch. It is for the caller.
	Logs []byte
	// Clean says that no gateway has anything that is not stored.
	Clean bool
}

// write inserts the progress only if the batch before is there, and everything else only if the
// progress was inserted. As it is one statement, it needs no BEGIN, and the server has received all
// of it before it locks a row. Old progress is deleted in steps whose cost does not depend on how
// much was deleted before. For the types of $5 to $15, see Message.
//
// A change is only recorded if its version of the message remains. That includes a version that is
// stored already, because a changed message can be written before its change.
const write = `
WITH progress AS (
	INSERT INTO starling.progress (token, logs, clean) SELECT $1, $2, $3
	WHERE $4::uuid IS NULL OR EXISTS (SELECT FROM starling.progress WHERE token = $4)
	RETURNING n
), messages AS (
	INSERT INTO starling.messages AS m (mid, channel, at, boot, number, type, sender, info, payload, rev, extra)
	SELECT new.* FROM progress, unnest($5::text[], $6::text[], $7::timestamptz[], $8::bigint[], $9::bigint[],
		$10::text[], $11::text[], $12::json[], $13::json[], $14::bigint[], $15::bytea[]) new
	ON CONFLICT (mid) DO UPDATE SET payload = excluded.payload, rev = excluded.rev,
		sender = CASE WHEN excluded.payload IS NULL THEN excluded.sender ELSE m.sender END,
		info = CASE WHEN excluded.payload IS NULL THEN NULL ELSE m.info END,
		extra = CASE WHEN excluded.payload IS NULL THEN NULL ELSE m.extra END
	WHERE CASE WHEN excluded.payload IS NULL
		THEN m.payload IS NOT NULL OR m.sender IS NOT NULL OR excluded.sender IS NULL
		ELSE m.payload IS NOT NULL AND (excluded.rev, excluded.payload::text COLLATE "C", excluded.rev > 0)
			> (m.rev, m.payload::text COLLATE "C", false) END
	RETURNING mid
), changes AS (
	INSERT INTO starling.changes AS c
	SELECT * FROM unnest($18::text[], $19::timestamptz[], $20::bigint[], $21::bigint[], $22::text[]) new (mid)
	WHERE mid IN (SELECT mid FROM messages)
	ON CONFLICT (mid) DO UPDATE
		SET at = excluded.at, boot = excluded.boot, number = excluded.number, member = excluded.member
		WHERE (c.boot, c.number) <> (excluded.boot, excluded.number) -- the member may have been erased
), gaps AS (
	INSERT INTO starling.gaps AS g SELECT new.* FROM progress, unnest($16::timestamptz[], $17::timestamptz[]) new
	ON CONFLICT (since) DO UPDATE SET until = greatest(g.until, excluded.until)
), old AS (
	DELETE FROM starling.progress o USING progress p
	WHERE p.n % 256 = 0 AND o.n BETWEEN p.n - 2048 AND p.n - 1024
)
SELECT set_config('synchronous_commit', 'on', true) FROM progress`

// Write stores a batch and returns its token. Once it returns, the batch survives a crash of the
// server. After any error except [ErrLost], it may or may not be stored: write it again with the
// same After.
func (a *Archive) Write(ctx context.Context, b *Batch) (Token, error) {
	var token Token
	_, _ = rand.Read(token[:]) // never fails
	binary.BigEndian.PutUint64(token[:], uint64(a.cfg.Now().UnixMicro()))
	params := append([]param{
		tokenParam(token), {typeBytea, b.Logs}, boolParam(b.Clean), tokenParam(b.After),
	}, messageParams(b.Messages)...)
	params = append(append(params, gapParams(b.Gaps)...), changeParams(b.Messages)...)
	err := a.writers.use(ctx, "writing to the archive", func(c *conn) error {
		written := false
		err := c.query(ctx, write, params, func(*row) { written = true })
		if err == nil && !written {
			return failf(ErrLost, "the database has lost the batch before")
		}
		return err
	})
	if err != nil {
		return Token{}, err
	}
	return token, nil
}

// messageParams returns the messages' columns. Each message only occurs once, as PostgreSQL
// demands. They are sorted by position, so that two writers lock rows in the same order, and
// indexes grow at their end.
func messageParams(list []Message) []param {
	sorted := slices.SortedFunc(maps.Values(newest(list)), func(m, x *Message) int {
		return cmp.Or(m.Compare(x.Position), cmp.Compare(m.MID, x.MID))
	})

	json := func() *array { return newArray(typeJSONArray, typeJSON) }
	mid, channel, at, boot, num := textArray(), textArray(), timeArray(), intArray(), intArray()
	typ, sender, info, payload := textArray(), textArray(), json(), json()
	rev, extra := intArray(), newArray(typeBytesArray, typeBytea)
	for _, m := range sorted {
		mid.text(m.MID)
		channel.text(m.Channel)
		at.int(toTime(m.At))
		boot.int(toBoot(m.Boot))
		num.int(int64(m.Number))
		typ.text(m.Type)
		sender.text(m.Sender)
		info.json(m.Info)
		payload.json(m.Payload)
		rev.int(int64(m.Rev))
		extra.bytes(m.Extra)
	}
	var params []param
	for _, a := range [...]*array{mid, channel, at, boot, num, typ, sender, info, payload, rev, extra} {
		params = append(params, a.param())
	}
	return params
}

// newest returns the version of each message that remains, by MID.
func newest(list []Message) map[string]*Message {
	versions := make(map[string]*Message, len(list))
	for i := range list {
		m := &list[i]
		if x := versions[m.MID]; x == nil || m.compareVersion(x) > 0 {
			versions[m.MID] = m
		}
	}
	return versions
}

// compareVersion returns 1 if m replaces x, as in the database.
func (m *Message) compareVersion(x *Message) int {
	switch {
	case m.Payload == nil && x.Payload == nil:
		return cmp.Compare(x.Sender, m.Sender) // without a sender is final
	case m.Payload == nil:
		return 1
	case x.Payload == nil:
		return -1
	}
	return cmp.Or(cmp.Compare(m.Rev, x.Rev), bytes.Compare(m.Payload, x.Payload))
}

// changeParams returns the places of the changes.
func changeParams(list []Message) []param {
	var changed []Message
	for _, m := range list {
		if m.Change != nil {
			changed = append(changed, m)
		}
	}
	latest := newest(changed)
	mid, at := textArray(), timeArray()
	boot, number := intArray(), intArray()
	by := textArray()
	for _, id := range slices.Sorted(maps.Keys(latest)) {
		c := latest[id].Change
		mid.text(id)
		at.int(toTime(c.At))
		boot.int(toBoot(c.Boot))
		number.int(int64(c.Number))
		by.text(c.By)
	}
	return []param{mid.param(), at.param(), boot.param(), number.param(), by.param()}
}

func gapParams(gaps []Gap) []param {
	gaps = slices.Clone(gaps)
	slices.SortFunc(gaps, func(g, x Gap) int {
		return cmp.Or(cmp.Compare(g.Since, x.Since), cmp.Compare(x.Until, g.Until))
	})
	gaps = slices.CompactFunc(gaps, func(g, x Gap) bool { return g.Since == x.Since })
	since, until := timeArray(), timeArray()
	for _, g := range gaps {
		since.int(toTime(g.Since))
		until.int(toTime(g.Until))
	}
	return []param{since.param(), until.param()}
}
