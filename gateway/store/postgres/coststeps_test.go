package postgres_test

import (
	"fmt"
	"maps"
	"time"

	"github.com/starling-realtime/starling/gateway/message"
	"github.com/starling-realtime/starling/gateway/store/postgres"
)

// steps are those of workers that have little to do, beside large tables and queues.
func steps() map[string]cost {
	costs := archiveSteps()
	for _, some := range []map[string]cost{queueSteps(), noticeSteps(), indexSteps(), fileSteps(), expirySteps()} {
		maps.Copy(costs, some)
	}
	return costs
}

func archiveSteps() map[string]cost {
	return map[string]cost{
		"check the archive": {run: func(w *world) {
			token := w.put(w.next("new", "", "1"))
			w.begin()
			w.do(w.Check(w.ctx, token))
			w.do(w.Progress(w.ctx))
		}},
		"load the newest messages": {most: 800, run: func(w *world) {
			isKept := func(channel string) bool { return channel != "thread" } // "write one" is in the future
			limits := postgres.Limits{Since: w.past, Bytes: 1000, Keys: 5, IsKept: isKept}
			w.do(w.Load(w.ctx, limits, func(*message.Message) {}))
		}},
		"mark the archive as incomplete": {run: func(w *world) { w.do(w.MarkIncomplete(w.ctx)); w.do(w.AwaitStandby(w.ctx)) }},
		"save and load renewals": {run: func(w *world) {
			cursor, err := w.LoadRenewals(w.ctx, postgres.RenewalCursor{}, func(string, int64) {})
			w.do(err)
			w.begin()
			w.do(w.SaveRenewals(w.ctx, map[string]int64{w.fresh(): time.Now().UnixMilli()}))
			w.do(w.LoadRenewals(w.ctx, cursor, func(string, int64) {}))
		}},
		"delete old renewals": {
			grows: "it counts up to the table's limit, once an hour", run: func(w *world) { w.do(w.TrimRenewals(w.ctx)) },
		},
		"repeat a lost role": {most: 150, run: func(w *world) {
			lost := postgres.Change{
				Channel: "crowd", Member: "member7",
				Role: w.fresh(), At: time.Now().UnixMicro(),
			}
			w.has(1, w.do(w.LostOutcomes(w.ctx, []postgres.Change{lost})))
			w.is(1, w.do(w.RepeatOutcomes(w.ctx, []postgres.Change{lost})))
		}},
		"delete the old log of memberships": {run: func(w *world) {
			w.sql("INSERT INTO $.membership_log (channel, member, kind, at) VALUES ('c', 'm', 'add', 'epoch')")
			w.is(false, w.do(w.TrimMembershipLog(w.ctx)))
			w.has(0, w.sql("SELECT 1 FROM $.membership_log WHERE at = 'epoch'"))
		}},
		"end open messages": {run: func(w *world) {
			w.sql("INSERT INTO $.openings VALUES ('long-7'), ('edited-7') ON CONFLICT DO NOTHING")
			w.has(1, w.do(w.OpenRows(w.ctx, 5)))
		}},
		"erase": {most: 200, run: func(w *world) {
			m := w.next("long", "", "1")
			m.From = w.fresh()
			w.put(m)
			w.begin()
			w.do(w.NoteErasure(w.ctx, m.From, time.Now()))
			w.do(w.Erase(w.ctx, m.From, []message.Message{m}))
			w.has(0, w.do(w.LostErasures(w.ctx, map[string]time.Time{m.From: time.UnixMilli(m.At)})))
		}},
	}
}

func queueSteps() map[string]cost {
	// publish adds rows to the outbox behind its backlog, and returns them.
	publish := func(w *world) (*postgres.Outbox, []postgres.OutboxRef) {
		o, first := w.outbox(1000), w.sql("SELECT $.publish('new', 'm', '"+richPayload+"') FROM generate_series(1, 3)")
		w.do(o.Look(w.ctx))
		w.has(3, w.sql("SELECT $.publish('new', 'm', '1') FROM generate_series(1, 3)"))
		w.begin()
		w.do(o.Look(w.ctx))
		ids := w.outboxRefs("channel = 'new'")
		w.is(first[0], ids[0].MID)
		return o, ids
	}
	return map[string]cost{
		"begin with the outbox": {
			grows: "the first look lists the rows that wait, up to a million, so that their channels can take turns",
			run: func(w *world) {
				o := w.outbox(1000)
				w.do(o.WasUsed(w.ctx))
				w.do(o.Look(w.ctx))
			},
		},
		"publish from the outbox": {most: 200, run: func(w *world) {
			o, ids := publish(w)
			w.has(6, w.do(o.Read(w.ctx, ids)))
			w.do(o.Delete(w.ctx, ids[1:], nil))
			w.sql("INSERT INTO $.messages VALUES ('" + ids[0].MID + "', 'new', 'epoch', 1, 1, 'm', 'bob', NULL, '1', 0)")
			w.do(o.Delete(w.ctx, ids[:1], map[string]message.Position{ids[0].MID: {At: w.clock}}))
		}},
		"store from the outbox": {
			grows: "if the archiver has not stored a row, it must come before all of its channel's rows that wait",
			run: func(w *world) {
				o, ids := publish(w)
				w.do(o.Delete(w.ctx, ids, map[string]message.Position{ids[0].MID: {At: w.clock}}))
			},
		},
		"apply changes of memberships": {most: 500, run: func(w *world) {
			feed := w.ChangeFeed()
			w.do(feed.Look(w.ctx))
			changes, err := feed.Read(w.ctx, 100)
			w.do(err)
			w.is(true, len(changes.List) > 10)
			w.do(w.DeleteChanges(w.ctx, changes, 1))
		}},
	}
}

// outboxRefs returns the rows of the outbox that meet a condition.
func (w *world) outboxRefs(condition string) (ids []postgres.OutboxRef) {
	for _, row := range w.sql("SELECT concat_ws(' ', xid, id, mid) FROM $.outbox WHERE " + condition + " ORDER BY id") {
		var id postgres.OutboxRef
		w.do(fmt.Sscan(row, &id.XID, &id.N, &id.MID))
		ids = append(ids, id)
	}
	return ids
}

// notify takes the first step of a pass.
func (w *world) notify(p postgres.Period) []postgres.Queued {
	w.sql("UPDATE $.membership_progress SET notices = NULL")
	w.do(w.Noticed(w.ctx, p.After))
	_, queued, err := w.Pass(w.ctx, p, func(string) bool { return true })
	w.do(err)
	return queued
}

// deliver leases the notices of some members, and settles them.
func (w *world) deliver(channel string, members ...string) []*postgres.Notice {
	lease := postgres.NoticeLease{Now: w.clock, Until: w.clock, MaxUnread: 10, Bytes: 1 << 20}
	for _, member := range members {
		lease.Recipients = append(lease.Recipients, postgres.Membership{Channel: channel, Member: member})
	}
	list, err := w.LeaseNotices(w.ctx, lease)
	w.do(err)
	w.has(len(members), list)
	w.do(w.SettleNotices(w.ctx, list, nil))
	return list
}

func noticeSteps() map[string]cost {
	pass := func(channel, about string) cost {
		return cost{most: 200, run: func(w *world) {
			m := w.rich(channel, about)
			w.put(m)
			w.begin()
			w.is(true, len(w.notify(postgres.Period{After: m.At - 1, Until: m.At})) > 0)
		}}
	}
	// The notice has waited during all of the room's messages, as when its endpoint was down.
	waited := func(channel, member string) cost {
		return cost{most: 400, run: func(w *world) {
			w.add(1, `INSERT INTO $.notices SELECT '%s', '%s', 'epoch', at FROM numbers
				ON CONFLICT (channel, member) DO UPDATE SET after = 'epoch'`, channel, member)
			w.deliver(channel, member)
		}}
	}
	return map[string]cost{
		"notify of a message":                   pass("edited", ""),
		"notify of a reply":                     pass("thread", "thread0"),
		"send a notice":                         waited("long", "ann"),
		"send a notice of a thread":             waited("thread", "ann"),
		"send a notice in a hidden room":        waited("thread", "hider"),
		"send a notice in a muted room":         waited("thread", "muter"),
		"send a notice beside others' mentions": waited("voted", "ann"),
		"send a notice before own messages": {
			grows: "it skips the member's own messages in the notice's period. After a timeout, the room waits",
			run:   waited("monologue", "ann").run,
		},
		"list the notices that wait": {
			grows: "it sorts them all, so that channels take turns. Each membership has one at most",
			run:   func(w *world) { w.has(5, w.do(w.WaitingNotices(w.ctx, 5))) },
		},
		"forget the notices that wait": {
			grows: "it deletes them all, once, when notices are turned off",
			run: func(w *world) {
				w.sql("CREATE TEMP TABLE waiting AS TABLE $.notices")
				w.do(w.ForgetNoticed(w.ctx))
				w.sql("TRUNCATE $.notices; INSERT INTO $.notices TABLE waiting; DROP TABLE waiting")
			},
		},
	}
}

const indexRules = "rules"

// indexUpTo leaves nothing to index before a time.
func (w *world) indexUpTo(until int64) {
	w.sql(`TRUNCATE $.search_queue; DELETE FROM $.search_state;
		INSERT INTO $.search_state VALUES ('` + indexRules + `', ` + timeSQL(until) + `, NULL, 'epoch', 0, 0)`)
}

// index takes a step that writes a block for each message, and returns their number.
func (w *world) index(rules string) (messages int) {
	w.do(w.Index(w.ctx, &postgres.IndexStep{
		Rules: rules, Until: w.clock, IsSearched: func(string) bool { return rules != "" },
		Add: func(int, []byte) { messages++ },
		Merge: func(places []postgres.Place, _ []postgres.Block) (blocks []postgres.Block) {
			isListed := make(map[postgres.Place]bool)
			for _, p := range places {
				if !isListed[p] {
					isListed[p] = true
					blocks = append(blocks, postgres.Block{Place: p, Filter: []byte{0xff}, Entries: []byte{}})
				}
			}
			return blocks
		},
	}))
	return messages
}

func indexSteps() map[string]cost {
	// The room's name sorts last, so the pass finds no other messages.
	last := func(w *world) {
		w.indexUpTo(w.clock)
		w.sql("UPDATE $.search_state SET channel = 'zoo'; DELETE FROM $.messages WHERE channel = 'zoo'")
		w.sql("INSERT INTO $.messages VALUES ('zoo', 'zoo', '2020-01-01', 1, 1, 'm', 'bob', NULL, '1', 0)")
	}
	return map[string]cost{
		"index nothing": {run: func(w *world) {
			w.indexUpTo(w.clock)
			w.is(0, w.index(indexRules))
		}},
		"index new messages": {most: 150, run: func(w *world) {
			w.indexUpTo(w.add(1, `INSERT INTO $.changes SELECT 'long-7', at, 2, n FROM numbers
				ON CONFLICT (mid) DO UPDATE SET at = excluded.at`).After)
			w.put(w.next("long", "", "1")) // which is also late
			w.begin()
			w.is(3, w.index(indexRules))
		}},
		"index earlier messages": {run: func(w *world) {
			last(w)
			w.is(1, w.index(indexRules))
		}},
		"remove the index": {run: func(w *world) {
			last(w)
			w.sql("UPDATE $.search_state SET rules = ''")
			w.index("")
			w.has(0, w.sql("SELECT 1 FROM $.search_state"))
		}},
	}
}

// doubtful takes a step in the look for unused files.
func (w *world) doubtful() []postgres.File {
	list, _, err := w.DoubtfulFiles(w.ctx, nil)
	w.do(err)
	return list
}

func fileSteps() map[string]cost {
	search := func(channel string) cost {
		return cost{run: func(w *world) {
			s := postgres.FileSearch{Channel: channel, IDs: []string{"file-7"}, Since: time.UnixMilli(w.past)}
			for more := true; more; {
				more, _ = w.do(w.SearchFiles(w.ctx, &s, func(*message.Message) {})).(bool)
			}
		}}
	}
	return map[string]cost{
		"look for a file beside others' edits": search("room:2"),
		"keep a much used file": {run: func(w *world) {
			w.sql("UPDATE $.file_uses SET dropped = 'epoch' WHERE mid = 'album-7' AND id = 'logo'")
			w.has(0, w.doubtful())
			w.do(w.AddUse(w.ctx, "logo", "album-7"))
		}},
		"delete a file": {run: func(w *world) {
			f := w.upload("album")
			w.sql("UPDATE $.files SET due = 'epoch' WHERE id = '" + f.ID + "'")
			w.begin()
			w.has(1, w.doubtful())
			w.do(w.RetireFile(w.ctx, f))
			w.is(false, w.do(w.DeleteFile(w.ctx, f.ID)))
		}},
	}
}

// hinted adds replies that name some members of the largest room, and list some files.
func (w *world) hinted(count int, channel string, names, files int, payload string) postgres.Period {
	return w.add(count, `WITH added AS (
			INSERT INTO $.messages (mid, channel, at, boot, number, type, sender, payload, rev, about)
			SELECT '%s' || %d + n, '%[1]s', at, 1, n, 'm', 'bob', %[3]s, 0, 'top' FROM numbers RETURNING *
		), mentions AS (
			INSERT INTO $.mentions SELECT mid, 'member' || 1 + (number * %[4]d + i) %% %[5]d, channel, 'epoch', about,
				at, boot, number, true, false
			FROM added, generate_series(1, %[4]d) i
		) INSERT INTO $.file_uses SELECT mid, 'gone' || i FROM added, generate_series(1, %[6]d) i`,
		channel, w.clock, payload, names, w.size, files)
}

func expirySteps() map[string]cost {
	rules := worldKeeps().retention()
	return map[string]cost{
		"expire messages": {most: 200, run: func(w *world) {
			w.sql("DELETE FROM $.expiry WHERE keep = 0")
			w.hinted(2, "hour:1", 1, 1, "'1'")
			w.is(true, w.do(w.ExpireMessages(w.ctx, rules)))
			w.has(0, w.sql("SELECT 1 FROM $.messages WHERE channel = 'hour:1'"))
			w.sql("DELETE FROM $.file_uses WHERE id = 'gone1'")
		}},
		"expire nothing": {run: func(w *world) {
			w.sql("DELETE FROM $.expiry WHERE keep = 0")
			w.is(false, w.do(w.ExpireMessages(w.ctx, rules)))
			eventually(w.t, func() bool { return !w.IsBuilding() })
		}},
		"expire read positions": {run: func(w *world) {
			w.sql("INSERT INTO $.reads VALUES ('zoe', 'hour:1', 'm', 'epoch', 1, 1)")
			w.do(w.ExpireReads(w.ctx, postgres.Read{Member: "zoe"}, rules))
		}},
		"sweep hints": {most: 30_000, run: func(w *world) { w.sweep() }},
	}
}

// sweep takes the first step in each table of hints.
func (w *world) sweep() {
	for table := range postgres.SweptTables() {
		w.do(w.SweepHints(w.ctx, postgres.SweepOf(table)))
	}
}
