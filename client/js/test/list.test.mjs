// What a message list loads, drops and marks as unread, with a simulated clock.

import assert from "node:assert/strict";
import { test } from "node:test";
import { MessageList } from "@starling/client/messages";
import { simulateJoined } from "./lib/simulation.mjs";

/** Message n is from ben, unless it is given as [n, fields]. */
function message(spec) {
  const [n, fields] = [spec].flat();
  return { type: "message", channel: "room", from: "ben", mid: `m-${n}`, payload: n, ts: n, ...fields };
}
const own = (n) => [n, { from: "ada" }];
const range = (first, last) => Array.from({ length: last - first + 1 }, (_, i) => first + i);

/**
 * Opens a list. Each function sends frames, and resolves to the payloads that the list has shown with
 * its last change event.
 */
async function opened(t, options) {
  const simulation = await simulateJoined(t);
  const { room, conn, tick } = simulation;
  const list = new MessageList(room, options);
  const seen = {};
  list.on("change", () => {
    const { items, loading, firstUnread } = list;
    Object.assign(seen, { text: items.map(({ payload }) => payload ?? "x").join(" "), loading, firstUnread });
  });
  const shown = (send) => async (...args) => {
    send(...args);
    await tick();
    return seen.text;
  };
  return {
    ...simulation, list, seen,
    answer: shown((specs, more = false, request = conn.last("history")) => (
      conn.reply(request, { messages: specs.map(message), more }))),
    refuse: shown((code, request = conn.last("history")) => conn.error(request, { code })),
    position: shown((mid) => conn.reply(conn.last("unread"), { read: mid === undefined ? {} : { room: mid } })),
    events: shown((...specs) => specs.map(message).forEach((event) => conn.send(event.type, event.payload, event))),
    frame: shown((type, payload) => conn.send(type, { channel: "room", ...payload })),
    /** Sends what a replay has instead of a deleted message. */
    missed: shown((mid, at, type = "message") => (
      conn.send("starling:deleted", { channel: "room", mid, at, type }, { ts: at }))),
    reports: () => conn.all("read").map(({ payload }) => payload.mid).join(" "),
  };
}

test("only the latest request counts, and only a gap without history is reported", async (t) => {
  const { list, room, conn, seen, answer, refuse, frame } = await opened(t);
  const gaps = [];
  list.on("gap", (gap) => gaps.push(gap));
  for (const _ of [1, 2]) await frame("gap");
  const [first, second] = conn.all("history");
  await answer([1], false, first);
  assert.equal(await refuse("bad_request", second), "");
  assert.equal(seen.loading, true);
  assert.deepEqual([await answer([2]), seen.loading], ["2", false]);
  const { length } = conn.all("unread");
  await frame("gap");
  assert.deepEqual([seen.loading, conn.all("unread").length], [true, length]);
  await room.leave();
  await refuse("bad_request");
  assert.equal(gaps.length, 1);
  await room.join();
  await refuse("bad_request");
  assert.equal(gaps.length, 1);
});

test("a recovered reconnect loads nothing, and close() reports no gap", async (t) => {
  const { fake, client, list, conn, conns, tick, answer } = await opened(t);
  await answer([1]);
  list.on("gap", () => assert.fail("reported"));
  fake.answers.delete("join");
  conn.socket.terminate();
  await tick(1_000);
  assert.equal(list.loading, false);
  conns[1].joined(conns[1].last("join"), { recovered: true });
  await tick();
  assert.deepEqual(conns[1].all("history"), []);
  conns[1].send("gap", { channel: "room" });
  await tick();
  await client.close();
});

test("loadOlder can be repeated after a timeout, but not after a refusal or without a join", async (t) => {
  const { list, room, conn, seen, tick, answer, refuse } = await opened(t);
  await answer([5], true);
  void list.loadOlder();
  assert.equal(seen.loading, true);
  await tick(100_000);
  assert.deepEqual([list.more, seen.loading], [true, false]);
  for (const end of [() => room.leave(), () => conn.error(null, { channel: "room", request: "auth" })]) {
    await end();
    await tick();
    void list.loadOlder();
    assert.equal(list.loading, false);
    await room.join();
    await answer([5], true);
  }
  void list.loadOlder();
  await refuse("forbidden");
  assert.deepEqual([list.more, seen.loading], [false, false]);
});

test("a page after a gap keeps the messages that arrive while it loads", async (t) => {
  const { list, conn, answer, events, frame } = await opened(t, { limit: 1 });
  await answer([1, 2], true);
  await frame("gap");
  assert.deepEqual([await answer([1, 2, 3]), list.more], ["1 2 3", false]);
  await frame("gap");
  await events(9);
  assert.deepEqual([await answer([5, 6, 7, 8], true), list.more], ["5 6 7 8 9", true]);
  list.markRead();
  assert.equal(conn.last("read").payload.mid, "m-9");
});

test("a list that starts anew drops old messages again, and can load them", async (t) => {
  const { list, answer, events, frame } = await opened(t, { limit: 1 });
  await answer([2], true);
  void list.loadOlder();
  await answer([1]);
  await frame("gap");
  await answer(range(10, 31), true);
  assert.equal(await events(32), "28 29 30 31 32");
  void list.loadOlder();
  await answer([27]);
  list.markRead();
  assert.deepEqual([list.items.length, list.more], [6, false]);
});

for (const [how, end] of [["is refused", ({ refuse }) => refuse("not_found")], ["is empty", ({ answer }) => answer([])]]) {
  test(`a reader keeps their place if the page before a lost message ${how}`, async (t) => {
    const steps = await opened(t, { limit: 2 });
    const { list, conn, answer, frame } = steps;
    await answer([2, 3], true);
    await frame("gap");
    await answer([5, 6], true);
    assert.deepEqual([await end(steps), list.loading], ["2 3 5 6", true]);
    assert.equal(conn.last("history").payload.before, undefined);
    assert.deepEqual([await answer([2, 3, 4, 6], true), list.more, list.loading], ["2 3 4 6", true, false]);

    await frame("gap");
    for (const page of [[8, 9], [9, 10]]) {
      await answer(page, true);
      await end(steps);
    }
    assert.deepEqual([list.more, list.loading], [false, false], "it only begins again once");
  });
}

test("a list that may no longer read between two pages drops what it can't confirm", async (t) => {
  const { list, answer, refuse, frame } = await opened(t, { limit: 2 });
  await answer([2, 3], true);
  await frame("gap");
  await answer([5, 6], true);
  assert.deepEqual([await refuse("forbidden"), list.more, list.loading], ["5 6", false, false]);
});

test("a closed list loads nothing after a refusal", async (t) => {
  const { list, conn, tick, refuse } = await opened(t, { around: "m-2" });
  conn.reply(conn.last("history"), { messages: [message(2)], more: true, newer: true });
  await tick();
  void list.loadNewer();
  await tick();
  list.close();
  await refuse("not_found");
  assert.equal(conn.all("history").length, 2);
});

for (const how of ["a gap", "loadNewer"]) {
  test(`a reader at a link keeps their place if ${how} finds their newest message lost`, async (t) => {
    const { list, room, conn, tick, answer, refuse, frame } = await opened(t, { limit: 2, around: "m-2" });
    t.mock.getter(room, "isKept", () => true);
    conn.reply(conn.last("history"), { messages: [2, 3].map(message), more: true, newer: true });
    await tick();
    if (how === "a gap") await frame("gap");
    else void list.loadNewer();
    await tick();
    if (how === "loadNewer") await refuse("not_found");
    assert.equal(conn.last("history").payload.around, "m-3");
    await refuse("not_found");
    await answer([6, 7], true);
    assert.deepEqual([await answer([1, 2, 4, 5], true), list.newer], ["2 4 5 6 7", false]);
  });
}

test("after a gap, only the page counts, and later changes apply whatever came before", async (t) => {
  const { list, answer, frame } = await opened(t);
  const edit = (n, rev, payload) => frame("starling:edited", { mid: `m-${n}`, rev, payload });
  const remove = (n) => frame("starling:deleted", { mid: `m-${n}`, at: n, type: "message" });
  await answer([1, 2, 3, 4, 5]);
  await edit(1, 1, "a");
  await edit(1, 2, "b");
  await edit(4, 7, "c");
  await edit(6, 1, "never stored");
  assert.equal(await remove(2), "b x 3 c 5");
  const unchanged = list.items[4];
  await frame("gap");
  await edit(4, 1, "while loading");
  assert.equal(await answer([1, 2, 4, 5, 6]), "1 2 while loading 5 6");
  assert.equal(list.items[3], unchanged);
  await edit(1, 1, "a");
  assert.equal(await remove(2), "a x while loading 5 6");
});

test("a reader of older messages keeps them after a gap, and gets all that have followed", async (t) => {
  const { list, conn, seen, answer, events, frame } = await opened(t, { limit: 2 });
  const asked = () => [conn.last("history").payload.before, conn.last("history").payload.limit];
  await answer([5, 6], true);
  void list.loadOlder();
  await answer([3, 4], true);
  await frame("gap");
  assert.deepEqual(asked(), [undefined, 6]);
  assert.deepEqual([await answer(range(14, 19), true), seen.loading], ["3 4 5 6 14 15 16 17 18 19", true]);
  await frame("starling:edited", { mid: "m-19", rev: 1, payload: "new" });
  await events(20);
  const older = list.loadOlder();
  assert.deepEqual(asked(), ["m-14", 6]);
  await answer(range(8, 13), true);
  const all = await answer([1, 2, [3, { deleted: true, payload: null }], 4, 6, 7], true);
  assert.equal(all, `x 4 ${range(6, 18).join(" ")} new 20`);
  assert.deepEqual(asked(), ["m-3", 2], "loadOlder has waited");
  await answer([1, 2]);
  await older;
  assert.deepEqual([list.items.length, list.more, seen.loading], [19, false, false]);
});

test("after a gap, the page decides between edits with the same revision", async (t) => {
  const { list, answer, frame } = await opened(t);
  await answer([1]);
  await frame("gap");
  await list.edit(list.items[0], "loser");
  assert.equal(await answer([[1, { rev: 1, payload: "winner" }]]), "winner");
});

test("a deletion of a message before the first page leaves no hole", async (t) => {
  const { answer, missed } = await opened(t);
  for (const n of [1, 7]) await missed(`m-${n}`, n);
  assert.equal(await answer([5, 6], true), "5 6 x");
});

test("a message that the page after a gap lacks returns if a gateway delivers it again", async (t) => {
  const { answer, events, frame } = await opened(t);
  await answer([1]);
  await events(2, 3);
  await frame("gap");
  await events(3);
  assert.equal(await answer([1]), "1 3");
  assert.equal(await events(2), "1 2 3");
});

for (const [outcome, status] of [["is accepted", "sent"], ["times out", "failed"]]) {
  test(`an own message whose event was lost is shown once while its retry ${outcome}`, async (t) => {
    const { fake, list, conn, tick, answer, events, frame } = await opened(t);
    const shown = () => list.items.map((item) => [item.key, item.status]);
    fake.answers.delete("publish");
    await answer([]);
    list.send("message", 1);
    const [{ key }] = list.items;
    await events([1, { from: "ada", key }]);
    await frame("gap");
    await answer([]);
    assert.deepEqual(shown(), [[key, "sending"]]);
    if (status === "sent") conn.reply(conn.last("publish"), { mid: "m-2" });
    await tick(100_000);
    assert.deepEqual(shown(), [[key, status]]);
  });
}

// Two gateways have accepted the message. The table has it as m-1, and the reply names m-2.
for (const order of [
  "copy gap reply page", "copy gap page reply page", "gap reply page", "gap page reply page",
  "row gap copy reply page", "row gap copy page reply page",
]) {
  test(`an own message is shown once if the reply names its copy: ${order}`, async (t) => {
    const { fake, list, conn, tick, answer, events, frame } = await opened(t);
    const attempt = (n) => [n, { from: "ada", payload: "hi", offset: "o", key: conn.last("publish").payload.key }];
    const steps = {
      row: () => events(attempt(1)),
      copy: () => events(attempt(2)),
      gap: () => frame("gap"),
      page: () => answer([attempt(1)]),
      reply: () => conn.reply(conn.last("publish"), { mid: "m-2" }),
    };
    fake.answers.delete("publish");
    await answer([]);
    list.send("message", "hi");
    for (const step of order.split(" ")) {
      await tick();
      await steps[step]();
    }
    assert.deepEqual([list.items.map(({ mid }) => mid), list.loading], [["m-1"], false]);
  });
}

test("after an absence, the unread messages begin where another device has stopped reading", async (t) => {
  const { list, conn, conns, tick, answer } = await opened(t);
  await answer([1]);
  list.markRead();
  conn.socket.terminate();
  await tick(1_000);
  conns[1].reply(conns[1].last("unread"), { read: { room: "m-2" } });
  conns[1].reply(conns[1].last("history"), { messages: [1, 2, 3].map(message), more: false });
  await tick();
  assert.equal(list.firstUnread, "m-3");
});

test("after a gap, markRead reports the position again, because gateways may have lost it", async (t) => {
  const { list, tick, answer, frame, reports } = await opened(t);
  for (const _ of [1, 2]) {
    await answer([1]);
    list.markRead();
    await tick(2_000);
    list.markRead();
    await frame("gap");
  }
  assert.equal(reports(), "m-1 m-1");
});

test("markRead keeps what loadOlder fetches, until the list has grown by five pages", async (t) => {
  const { list, answer, events } = await opened(t, { limit: 1 });
  await answer([3, 4, 5, 6, 7], true);
  for (const n of [2, 1]) {
    void list.loadOlder();
    list.markRead();
    await answer([n], true);
    list.markRead();
  }
  for (const n of [8, 9, 10, 11]) {
    await events(n);
    list.markRead();
  }
  assert.equal(await events(12, 13), "1 2 3 4 5 6 7 8 9 10 11 12 13");
  list.markRead();
  assert.equal(await events(), "9 10 11 12 13");
});

/** A message of a gateway, with a time. */
const at = (ts, mid, fields) => [mid, { mid, ts, ...fields }];

test("messages have the order of pages, whatever arrives first", async (t) => {
  const { seen, tick, answer, events } = await opened(t);
  await events(at(3, "z-2"), at(1, "z-1"));
  assert.equal(await answer([at(1, "z-1"), at(2, "10-1")]), "z-1 10-1 z-2");
  // Gateway z comes before gateway 10, and each gateway's messages stay as they are.
  assert.equal(await events(at(5, "10-3"), at(5, "10-2"), at(5, "z-3"), at(4, "z-4")), "z-1 10-1 z-2 z-4 z-3 10-3 10-2");
  await tick(1_000);
  assert.equal(seen.firstUnread, "z-4");
});

test("an own message moves to its place when its event arrives, whatever the device's clock says", async (t) => {
  const { fake, list, conn, answer, events } = await opened(t);
  fake.answers.delete("publish");
  await answer([1]);
  list.send("message", 2);
  conn.reply(conn.last("publish"), { mid: "m-2" });
  await events();
  assert.equal(await events(3, own(2), 4), "1 2 3 4");
});

test("without history, messages stay as they arrive, and nothing is reported", async (t) => {
  const { list, refuse, events, reports } = await opened(t);
  await refuse("bad_request");
  assert.equal(await events(2, 1), "2 1");
  list.markRead();
  assert.equal(reports(), "");
});

test("markRead leaves nothing unread that the list shows", async (t) => {
  const { list, tick, answer, events, reports } = await opened(t);
  await answer([own(2)], true);
  void list.loadOlder();
  await answer([1]);
  list.markRead();
  await events(at(4, "a-1"), at(3, "b-1"));
  list.markRead();
  await tick(2_000);
  assert.equal(reports(), "m-1 a-1");
  const fromSQL = "0b8f6a52-7c1e-4d3a-9f60-2a4c8e1b5d77";
  await events(at(5, "b-2"), at(5, "b-3"), at(5, fromSQL), at(5, "a-2"));
  list.markRead();
  await tick(2_000);
  assert.equal(reports(), `m-1 a-1 b-3 ${fromSQL} a-2`);
  await events(at(4, "c-1"));
  list.markRead();
  await tick(5_000);
  assert.deepEqual([reports().split(" ").length, list.firstUnread], [5, undefined], "it is before the position");
});

for (const code of ["not_found", "forbidden", "bad_request"]) {
  test(`markRead goes on after the refusal ${code}`, async (t) => {
    const { fake, list, conn, tick, answer, events, refuse, reports } = await opened(t);
    await answer([1]);
    fake.answers.delete("read");
    list.markRead();
    await refuse(code, conn.last("read"));
    await tick(10_000);
    assert.equal(reports(), "m-1", "not without another call");
    list.markRead();
    await events(2);
    list.markRead();
    await tick(2_000);
    assert.equal(reports(), "m-1 m-1 m-2");
  });
}

test("the channel's next list shows the messages that are not sent", async (t) => {
  const { fake, list, room, conn, tick, answer, refuse } = await opened(t);
  const shown = ({ items }) => items.map(({ payload, status }) => `${payload} ${status}`).join();
  fake.answers.delete("publish");
  await answer([]);
  for (const text of ["refused", "answered", "unanswered"]) list.send("message", text);
  await refuse("forbidden", conn.all("publish")[0]);
  list.close();
  conn.reply(conn.all("publish")[1], { mid: "m-1" });
  await tick();
  await room.leave();
  list.send("message", "too late");
  const next = new MessageList(room);
  await room.join();
  await answer([]);
  assert.equal(shown(next), "refused failed,unanswered sending,too late failed");
  conn.reply(conn.all("publish")[2], { mid: "m-2" });
  next.discard(next.items[0]);
  next.retry(next.items.at(-1));
  conn.reply(conn.last("publish"), { mid: "m-3" });
  await tick();
  assert.equal(shown(next), "unanswered sent,too late sent");
  assert.equal(shown(new MessageList(room)), "");
});

test("an event type that every object has as a property is shown like any other", async (t) => {
  const { answer } = await opened(t);
  assert.equal(await answer([[1, { type: "constructor" }]]), "1");
});

test("a list with exactly five pages has nothing more to load", async (t) => {
  const { list, answer, events } = await opened(t, { limit: 1 });
  await answer([1]);
  assert.deepEqual([await events(2, 3, 4, 5), list.more], ["1 2 3 4 5", false]);
  void list.loadOlder();
  assert.deepEqual([list.loading, await events(6)], [false, "2 3 4 5 6"]);
});

test("missed deletions take their place among the shown messages", async (t) => {
  const { answer, events, missed: deleted } = await opened(t, { types: ["message"], about: { reaction: "mid" } });
  await answer([], true);
  assert.equal(await deleted("older", 1), "");
  await events(2, 4);
  await deleted("cursor", 3, "cursor");
  assert.equal(await deleted("oldest", 1), "2 4");
  assert.equal(await deleted("same time", 2), "2 x 4");
  assert.equal(await deleted("m-4", 3), "2 x x");
});

test("a message that is deleted under the mids of both its copies has one place", async (t) => {
  const { answer, frame } = await opened(t);
  await answer([1, 2, 4]);
  await frame("starling:edited", { mid: "m-3", rev: 1, payload: "edited" });
  assert.equal(await frame("starling:deleted", { mid: "m-3", at: 3, type: "message" }), "1 2 4");
  assert.equal(await frame("starling:deleted", { mid: "m-2", at: 2, type: "message" }), "1 x 4");
});

test("a message that is edited and deleted while its page loads stays deleted", async (t) => {
  const { answer, frame } = await opened(t);
  await frame("starling:edited", { mid: "m-1", rev: 1, payload: "secret" });
  await frame("starling:deleted", { mid: "m-1", at: 1, type: "message" });
  assert.equal(await answer([1, 2]), "x 2");
});

test("the deletion of a message that the channel has forgotten removes it, and adds no place", async (t) => {
  const { answer, events, frame } = await opened(t);
  const deleted = (mid) => frame("starling:deleted", { mid, at: 0, type: "unknown" });
  await answer([]);
  assert.equal(await deleted("m-1"), "");
  await events(2, 3);
  assert.equal(await deleted("m-2"), "x 3");
});

test("after keep(), old messages stay until the next markRead()", async (t) => {
  const { list, answer, events } = await opened(t, { limit: 1 });
  await answer([1]);
  list.keep();
  assert.equal(await events(...range(2, 7)), "1 2 3 4 5 6 7");
  list.markRead();
  assert.equal(await events(), "3 4 5 6 7");
});

test("an empty list shows a missed deletion, and a page does not undo changes", async (t) => {
  const { answer, events, frame, missed } = await opened(t);
  await answer([]);
  assert.equal(await missed("m-1", 1), "x");
  for (const payload of ["loser", "winner"]) await frame("starling:edited", { mid: "m-2", rev: 1, payload });
  assert.equal(await events(2, 3, 4), "x winner 3 4");
  await frame("gap");
  await frame("starling:deleted", { mid: "m-2", at: 2, type: "message" });
  for (const mid of ["m-3", "m-4"]) await frame("starling:edited", { mid, rev: 1, payload: "edited" });
  assert.equal(await answer([0, 2, 3, [4, { rev: 2, payload: "final" }]]), "0 x edited final");
});

test("only sent messages can be changed, and only failed ones discarded", async (t) => {
  const { fake, list, conn, seen, answer, events } = await opened(t);
  fake.answers.delete("publish");
  await answer([]);
  list.send("message", "a");
  const [sending] = list.items;
  await assert.rejects(list.edit(sending, "b"), /not sent yet/);
  list.discard(sending);
  assert.deepEqual([list.items, seen.text], [[sending], "a"]);
  assert.equal(await events([1, { payload: "a" }], own(2)), "a 2 a", "others may send the same text");
  conn.reply(conn.last("publish"), { mid: "m-3" });
  await events();
  await list.edit(list.items[2], "b");
  assert.deepEqual([seen.text, list.items[2].rev, list.items[2].key], ["a 2 b", 1, sending.key]);
});

test("a message that has timed out is replaced by its event", async (t) => {
  const { fake, list, tick, answer, events } = await opened(t);
  fake.answers.delete("publish");
  await answer([]);
  list.send("message", 1);
  await tick(100_000);
  const [{ key, status, error }] = list.items;
  assert.deepEqual([status, error.code], ["failed", "timeout"]);
  assert.deepEqual([await events([1, { from: "ada", key }]), list.items[0].key, list.items[0].status], ["1", key, "sent"]);
});

test("the info of own messages comes only from own messages", async (t) => {
  const { list, answer } = await opened(t);
  await answer([[1, { from: "ada", info: "Ada" }], [2, { info: "Ben" }], [3, { from: undefined }]]);
  list.send("message", 4);
  assert.deepEqual(list.items.map((item) => item.own && item.info), ["Ada", false, false, "Ada"]);
});

test("related events follow edits and deletions of their message", async (t) => {
  const { list, answer, frame } = await opened(t, { about: { reaction: "mid" } });
  const reaction = (n) => [n, { type: "reaction", payload: { mid: "m-1" } }];
  const related = () => list.items[0].related.map(({ mid }) => mid).join();
  await answer([1, reaction(2), reaction(3)]);
  assert.equal(await frame("starling:edited", { mid: "m-1", rev: 1, payload: "one" }), "one");
  await frame("starling:deleted", { mid: "m-3", type: "reaction" });
  assert.equal(related(), "m-2");
  await frame("starling:deleted", { mid: "m-1", type: "message" });
  assert.equal(related(), "");
  list.send("reaction", {});
  list.send("message", 4);
  assert.deepEqual(list.items[1].related, [], "a message without a mid has no related events");
});

test("if the member has read nothing, the first message that is not deleted is unread", async (t) => {
  const { list, seen, answer, position, events } = await opened(t);
  await position("");
  await events(2);
  assert.equal(list.firstUnread, undefined, "older messages are loading");
  await answer([[1, { deleted: true }], 2]);
  assert.equal(seen.firstUnread, "m-2");
});

test("a position that arrives after the messages is marked, also after new ones", async (t) => {
  const { seen, tick, answer, position, events } = await opened(t);
  await answer([1, 2]);
  await position("m-1");
  assert.equal(seen.firstUnread, "m-2");
  await events(3);
  await tick(5_000);
  assert.equal(seen.firstUnread, "m-2");
});

test("own messages, reactions and those that arrive during loading do not move the mark", async (t) => {
  const { list, seen, tick, takes, answer, position, events } = await opened(t, { about: { reaction: "mid" } });
  await position(undefined);
  await events(1);
  await answer([1]);
  await events(own(2), [3, { type: "reaction" }]);
  await tick(5_000);
  assert.equal(list.firstUnread, undefined);
  await events(4);
  await takes(1_000, () => seen.firstUnread === "m-4");
});

test("a position from another device replaces a mark that is due", async (t) => {
  const { list, tick, answer, events, frame } = await opened(t);
  await answer([1]);
  await events(2);
  await frame("starling:read", { mid: "m-2" });
  await tick(5_000);
  assert.equal(list.firstUnread, undefined);
  await frame("starling:read", { mid: "m-1" });
  await events(3);
  assert.equal(list.firstUnread, "m-3");
});

test("markRead keeps the mark of messages that are not loaded, and its own echo changes nothing", async (t) => {
  const { list, answer, position, frame } = await opened(t);
  await position("m-1");
  await answer([3], true);
  assert.equal(list.firstUnread, undefined);
  list.markRead();
  await frame("starling:read", { mid: "m-3" });
  void list.loadOlder();
  await answer([1, 2]);
  assert.equal(list.firstUnread, "m-2");
});

test("markRead reports the last message of others every two seconds, once the list is loaded", async (t) => {
  const { list, room, tick, takes, timers, answer, events, frame, reports } = await opened(t);
  await answer([own(1)]);
  list.markRead();
  await frame("gap");
  await events(2);
  list.markRead();
  assert.equal(reports(), "");
  await answer([own(1), 2, own(3)]);
  list.markRead();
  await events(4);
  list.markRead();
  await takes(2_000, () => reports() === "m-2 m-4");
  await tick(5_000);
  await events(5);
  await room.leave();
  list.markRead();
  assert.equal(reports(), "m-2 m-4");
  await room.join();
  await answer([5]);
  await tick(1_000);
  const { size } = timers;
  list.markRead();
  await events(6);
  list.markRead();
  await events(7);
  list.close();
  await tick();
  assert.deepEqual([reports(), timers.size], ["m-2 m-4 m-5 m-6", size]);
});

test("markRead works again after a report has timed out", async (t) => {
  const { fake, list, tick, answer, events, reports } = await opened(t);
  await answer([1]);
  fake.answers.delete("read");
  list.markRead();
  await tick(100_000);
  list.markRead();
  await tick(2_000);
  await events(2);
  list.markRead();
  assert.equal(reports(), "m-1 m-1 m-2");
});

test("a closed list reports no changes", async (t) => {
  const { list, answer } = await opened(t);
  await answer([2], true);
  void list.loadOlder();
  list.close();
  assert.equal(await answer([1]), "2");
});

for (const [how, want, leave] of [
  ["for a minute", "1 2 3", ({ tick }) => tick(58_000)],
  ["for over a minute", "3", ({ tick }) => tick(61_000)],
  ["in a sleep, during which only the wall clock runs", "3", (_, t) => {
    const awake = Date.now() + 3_600_000;
    t.mock.method(Date, "now", () => awake);
  }],
]) {
  test(`messages that are older than the history, after an absence ${how}`, async (t) => {
    const simulation = await opened(t);
    const { fake, list, conn, conns, tick, answer } = simulation;
    await answer([1, 2]);
    await tick(600_000);
    fake.answers.delete("join");
    conn.socket.terminate();
    await leave(simulation, t);
    await tick(1_000);
    const next = conns.at(-1);
    next.joined(next.last("join"));
    await tick();
    next.send("gap", { channel: "room" }); // another gap changes nothing
    await tick();
    next.reply(next.last("history"), { messages: [message(3)], more: false });
    await tick();
    assert.equal(list.items.map(({ payload }) => payload).join(" "), want);
  });
}
