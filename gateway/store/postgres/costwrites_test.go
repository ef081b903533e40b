package postgres_test

import (
	"time"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

// richPayload has each kind of hint.
const richPayload = `{"text":"hi","mentions":[{"id":"bob"}],"notify":["hider"],"files":[{"id":"logo"}]}`

// rich returns a reply in the long thread, or a message if about is empty.
func (w *world) rich(channel, about string) message.Message {
	m := w.next(channel, about, richPayload)
	m.From = "" // a backend may list any file
	return m
}

func writes() map[string]cost {
	return map[string]cost{
		"write one": {most: 150, run: func(w *world) {
			token, m := w.put(w.next("new", "", "1")), w.rich("thread", "thread0")
			m.Key, m.At = m.MID+"'s key", time.Now().Add(time.Hour).UnixMilli()
			w.begin()
			w.write(w.t, postgres.Batch{After: token, Messages: []message.Message{m}})
		}},
		"write several": {most: 300, run: func(w *world) {
			w.put(w.rich("album", ""), w.next("new", "copy-7", "1"), w.stored("long", 7))
		}},
		"write changes": {most: 400, run: func(w *world) {
			reply, photo := w.rich("thread", "thread0"), w.rich("album", "")
			w.put(reply, photo)
			w.begin()
			changes := []message.Message{w.edit(reply, `{"notify":["bob"]}`), w.edit(photo, "")}
			w.write(w.t, postgres.Batch{Messages: changes, Gaps: []postgres.Gap{{Since: w.clock, Until: w.clock}}})
		}},
		"write a late copy": {most: 200, run: func(w *world) {
			w.clock += time.Hour.Milliseconds() // it looks at all messages of that time
			first, second := w.next("new", "", "1"), w.next("new", "", "1")
			first.Key, second.Key = first.MID+"'s key", first.MID+"'s key"
			w.put(first)
			w.begin()
			w.put(second)
			w.has(0, w.sql("SELECT 1 FROM $.messages WHERE mid = '"+second.MID+"'"))
		}},
		"save and take webhook events": {run: func(w *world) {
			w.do(w.SaveEvents(w.ctx, []byte("[]")))
			w.do(w.TakeEvents(w.ctx, func([]byte) {}))
		}},
		"write read positions": {run: func(w *world) {
			m := w.next("room:3", "", "1")
			w.do(w.SaveReads(w.ctx, []postgres.Read{
				{Member: "member7", Channel: "crowd", MID: m.MID, Position: m.Position}, {Member: "agent", Channel: "room:3"},
			}))
		}},
		"delete": {run: func(w *world) {
			m := w.next("room:5", "", "1")
			w.put(m)
			w.begin()
			w.do(w.DeleteIn(w.ctx, "room:5", []message.Message{m}))
		}},
		"delete from the outbox": {
			grows: "the outbox has no index but its key, because it is in the backends' transactions, and mostly empty",
			run:   func(w *world) { w.do(w.DropFromOutbox(w.ctx, "unknown")) },
		},
		"wait for the outbox": {
			grows: "for the same reason. All who wait share one statement",
			run:   func(w *world) { w.do(w.AwaitOutbox(w.ctx, "ann")); w.do(w.AwaitOutboxIn(w.ctx, "long")) },
		},
	}
}

// changes are those of memberships.
func changes() map[string]cost {
	// change passes a member who has just joined the largest room.
	change := func(run func(w *world, m postgres.Membership)) cost {
		return cost{run: func(w *world) {
			m := postgres.Membership{Channel: "crowd", Member: w.fresh()}
			w.sql("SELECT $.add_member('crowd', '" + m.Member + "')")
			run(w, m)
		}}
	}
	// mentioned passes a reply that names a member, among many that name others.
	mentioned := func(run func(w *world, member string, reply *message.Message)) cost {
		return cost{run: func(w *world) {
			member := w.fresh()
			w.sql("SELECT $.add_member('thread', '" + member + "')")
			reply := w.next("thread", "thread0", `{"notify":["`+member+`"]}`)
			w.put(reply)
			w.begin()
			run(w, member, &reply)
			w.is([]string{"t"}, w.sql("SELECT is_read FROM $.mentions WHERE member = '"+member+"'"))
			w.sql("SELECT $.remove_member('thread', '" + member + "')")
		}}
	}
	moderator := postgres.MemberFields{Role: new("moderator"), CaughtUp: true}
	return map[string]cost{
		"add a member": {run: func(w *world) {
			w.is(true, w.do(w.SetMember(w.ctx, postgres.Membership{Channel: "crowd", Member: w.fresh()}, moderator)))
		}},
		"add a member to thousands of rooms": {run: func(w *world) {
			w.sql("DELETE FROM $.membership_counts; SELECT $.add_member('" + w.fresh() + "', 'agent')") // counts the rooms
			m := postgres.Membership{Channel: w.fresh(), Member: "agent"}
			w.is(true, w.do(w.SetMember(w.ctx, m, postgres.MemberFields{})))
		}},
		"add a member without the past": {run: func(w *world) {
			m := postgres.Membership{Channel: "voted", Member: w.fresh()}
			w.is(true, w.do(w.AddWithoutPast(w.ctx, m, postgres.MemberFields{})))
			w.do(w.ShowPast(w.ctx, m))
		}},
		"update a member": change(func(w *world, m postgres.Membership) { w.is(true, w.do(w.UpdateMember(w.ctx, m, moderator))) }),
		"remove a member": change(func(w *world, m postgres.Membership) { w.is(true, w.do(w.RemoveMember(w.ctx, m))) }),
		"hide a room": {run: func(w *world) {
			m := postgres.Membership{Channel: "voted", Member: "bob"}
			w.is(true, w.do(w.SetState(w.ctx, m, message.StateChange{Hidden: new(true)})))
		}},
		"mark a room as unread": {run: func(w *world) {
			m := postgres.Membership{Channel: "room:3", Member: "agent"}
			w.is(true, w.do(w.SetState(w.ctx, m, message.StateChange{MarkedUnread: new(true)})))
		}},
		"set a room's data": {run: func(w *world) { w.is(true, w.do(w.SetRoom(w.ctx, "crowd", []byte(`"`+w.fresh()+`"`)))) }},
		"read a thread": mentioned(func(w *world, member string, reply *message.Message) {
			w.do(w.ReadThread(w.ctx, member, "thread0", reply))
		}),
		"read the start of a long thread": {run: func(w *world) {
			first := w.stored("thread", 1)
			first.About = "thread0"
			w.is(true, w.do(w.ReadThread(w.ctx, "ann", "thread0", &first)))
		}},
		"clear mentions": mentioned(func(w *world, member string, _ *message.Message) {
			w.do(w.ClearMentions(w.ctx, postgres.Membership{Channel: "thread", Member: member}))
		}),
	}
}

// upload stores a file of one byte. Its uploader has many earlier ones.
func (w *world) upload(channel string) *postgres.File {
	f := &postgres.File{ID: w.fresh(), Channel: channel, Uploader: "ann", Name: "a.png", Size: 1}
	w.is(postgres.Reservation{}, w.do(w.ReserveFile(w.ctx, f, postgres.FileLimits{PerDay: 1 << 30, InDatabase: 1 << 40})))
	f, err := w.BeginPut(w.ctx, f.ID)
	w.do(err)
	w.do(w.PutParts(w.ctx, f, 0, func() [][]byte { return [][]byte{[]byte("x")} }))
	f.Type = "image/png"
	w.do(w.CompletePut(w.ctx, f))
	return f
}

func uploads() map[string]cost {
	return map[string]cost{
		"upload a file":         {most: 150, run: func(w *world) { w.upload("album") }},
		"find a file":           {run: func(w *world) { w.do(w.File(w.ctx, "file-7")); w.do(w.Parts(w.ctx, "file-7", 0, 2)) }},
		"find a much used file": {run: func(w *world) { w.do(w.File(w.ctx, "logo")) }},
		"release a file": {run: func(w *world) {
			f := &postgres.File{ID: w.fresh(), Channel: "album", Name: "a.png", Size: 1}
			w.do(w.ReserveFile(w.ctx, f, postgres.FileLimits{InDatabase: 1 << 40}))
			w.Abandon(f.ID)
			w.do(w.ReleaseFiles(w.ctx))
		}},
		"find the key and the space of files": {run: func(w *world) {
			w.do(w.FileKey(w.ctx, nil))
			w.do(w.FileSpace(w.ctx, false))
		}},
		"add up the space of files": {
			grows: "it is the sum of all files, which is only needed at the first use and to correct the counter",
			run: func(w *world) {
				w.sql("DELETE FROM $.file_state")
				w.do(w.FileKey(w.ctx, []byte("key")))
				w.do(w.FileSpace(w.ctx, true))
			},
		},
	}
}
