// The inbox and a room's memberships, with a simulated clock.

import assert from "node:assert/strict";
import { test } from "node:test";
import { Inbox } from "@starling/client/inbox";
import { Memberships } from "@starling/client/memberships";
import { outcome, simulate, simulateJoined } from "./lib/simulation.mjs";

/** "a5" is the channel a, with the time 5. */
const entry = (spec) => ({ channel: spec[0], ts: Number(spec.slice(1)), unread: 0 });

async function opened(t, options, clientOptions) {
  const simulation = simulate(t, clientOptions);
  const { client, conns, tick } = simulation;
  const inbox = new Inbox(client, options);
  let text = "";
  inbox.on("change", () => { text = inbox.entries.map(({ channel, ts }) => channel + ts).join(" "); });
  await tick();
  const after = (send) => async (...args) => {
    send(conns.at(-1), ...args);
    await tick();
    return text;
  };
  return {
    ...simulation, inbox,
    asked: () => conns.at(-1).all("inbox").map(({ payload }) => payload),
    answer: after((conn, specs, next) => conn.reply(conn.last("inbox"), { channels: specs.map(entry), next })),
    changed: after((conn, channels) => conn.send("starling:inbox", { channels })),
  };
}

test("the inbox connects, joins nothing, and asks for changed entries with one request at a time", async (t) => {
  const { inbox, conns, asked, answer, changed } = await opened(t);
  assert.equal(inbox.loading, true);
  await changed(["b"]);
  assert.deepEqual([await answer(["a5", "b4", "c3"]), inbox.loading], ["a5 b4 c3", false]);
  await changed(["c", "d"]);
  await changed(["d"]);
  assert.equal(await answer(["b6"]), "b6 a5 c3");
  assert.equal(await answer(["d7"]), "d7 b6 a5");
  assert.deepEqual(asked(), [{ limit: 50 }, { channels: ["b"] }, { channels: ["c", "d"] }]);
  await changed(Array.from({ length: 130 }, (_, i) => `room ${i}`));
  await answer([]);
  assert.deepEqual(asked().slice(3).map(({ channels }) => channels.length), [100, 30]);
  assert.deepEqual(conns[0].all("join"), []);
});

test("entries move between the loaded pages and the others without a hole", async (t) => {
  const { inbox, asked, answer, changed } = await opened(t, { limit: 2 });
  await answer(["a9", "b8"], "after b");
  await changed(["a", "y", "z"]);
  assert.equal(await answer(["a6", "y1", "z10"]), "z10 b8");
  inbox.loadMore();
  assert.deepEqual([inbox.loading, asked().at(-1)], [true, { limit: 2, cursor: "after b" }]);
  assert.deepEqual([await answer(["c7", "a6"], "after a"), inbox.more], ["z10 b8 c7 a6", true]);
  await changed(undefined);
  assert.equal(await answer(["b12", "z10"], "after z"), "z10 b8 c7 a6", "the old entries stay until all are loaded");
  assert.deepEqual(asked().slice(-2), [{ limit: 4 }, { limit: 2, cursor: "after z" }]);
  assert.deepEqual([await answer(["y1"]), inbox.more], ["b12 z10 y1", false]);
});

test("a page that crosses a sign-in brings no entry of the previous member back", async (t) => {
  let sub = "ann";
  const getToken = () => `e30.${btoa(JSON.stringify({ sub }))}.x`.replaceAll("=", "");
  const { client, conns, tick, answer } = await opened(t, { limit: 2 }, { getToken, member: undefined });
  sub = "ben";
  client.connect();
  conns[0].reply(conns[0].last("inbox"), { channels: [entry("a9")], next: "after a" });
  await tick(10);
  assert.deepEqual([await answer(["b1"]), await answer(["c2", "b1"])], ["", "c2 b1"]);
});

test("each connection loads the inbox again, also after a refusal, and close() of the client empties it", async (t) => {
  const { inbox, client, conns, tick, answer } = await opened(t);
  conns[0].error(conns[0].last("inbox"), { code: "unknown_type" });
  await tick(10_000);
  assert.deepEqual([inbox.error.code, inbox.loading, conns[0].all("inbox").length], ["unknown_type", false, 1]);
  client.connect();
  await tick();
  assert.deepEqual([await answer(["a1"]), inbox.error], ["a1", undefined]);
  await client.close();
  assert.deepEqual(inbox.entries, []);
});

test("while the database is away, the inbox keeps asking, and publishes do not wait", async (t) => {
  const { inbox, room, conns: [conn], tick, asked, answer } = await opened(t);
  await room.join();
  conn.error(conn.last("inbox"), { code: "rate_limited", retryAfterMs: 200_000 });
  await tick();
  const published = outcome(room.publish("message", 1));
  await tick();
  assert.equal(published.is, "resolved");
  await tick(100_000);
  assert.deepEqual([asked().length, inbox.error, await answer(["a1"])], [2, undefined, "a1"]);
});

test("a hidden page waits, and a closed inbox asks for nothing", async (t) => {
  const page = new EventTarget();
  const globals = { document: { hidden: false }, addEventListener: page.addEventListener.bind(page) };
  Object.assign(globalThis, globals);
  t.after(() => Object.keys(globals).forEach((name) => delete globalThis[name]));
  const { inbox, asked, answer, changed } = await opened(t);
  await answer(["a1"]);
  globals.document.hidden = true;
  for (const name of ["a", "b"]) await changed([name]);
  assert.equal(asked().length, 1);
  globals.document.hidden = false;
  page.dispatchEvent(new Event("visibilitychange"));
  assert.deepEqual(asked().at(-1), { channels: ["a", "b"] });
  inbox.close();
  await answer([]);
  await changed(["a"]);
  assert.equal(asked().length, 2);
});

/** An inbox whose first page has 3 unread messages, and a muted room. `count` answers the latest request for the total. */
async function counting(t, next) {
  const it = await opened(t, { limit: 2 });
  const totals = () => it.conns.at(-1).all("inbox").filter(({ payload }) => payload.total);
  const reply = async (request, payload) => {
    it.conns.at(-1).reply(request, payload);
    await it.tick();
  };
  const channels = [{ channel: "a", ts: 2, unread: 3 }, { channel: "b", ts: 1, unread: 9, muted: true }];
  const page = (more) => reply(it.conns.at(-1).all("inbox").findLast(({ payload }) => !payload.total), { channels, next: more });
  await page(next);
  const unread = async () => {
    const value = it.inbox.unread;
    await it.tick();
    return [value, totals().length];
  };
  return { ...it, totals, page, unread, count: (n) => reply(totals().at(-1), { channels: [], unread: n }) };
}

test("the total needs requests only once it is read, one at a time, and none with all pages", async (t) => {
  const { inbox, totals, page, changed, unread, count } = await counting(t, "more");
  assert.equal(totals().length, 0);
  assert.deepEqual(await unread(), [3, 1]);
  for (let i = 0; i < 3; i++) await changed(["a"]).then(() => page());
  await count(40);
  assert.deepEqual(await unread(), [40, 2]);
  await count(41);
  assert.deepEqual(await unread(), [41, 2]);
  inbox.loadMore();
  await page();
  await changed(["a"]).then(() => page());
  assert.deepEqual(await unread(), [3, 2]);
});

test("after a refusal, the total is that of the loaded rooms, until the next connection", async (t) => {
  const { inbox, client, conns, errors, tick, totals, page, changed, unread, count } = await counting(t, "more");
  await unread();
  conns[0].error(totals()[0], { code: "bad_request" });
  await changed(["a"]).then(() => page());
  assert.deepEqual([await unread(), inbox.error, errors], [[3, 1], undefined, []]);
  client.connect();
  await tick();
  await page("more");
  await count(40);
  assert.deepEqual(await unread(), [40, 1]);
});

test("the total outlasts an outage of the database, but not its member", async (t) => {
  const { inbox, client, conns, tick, totals, page, changed, unread, count } = await counting(t, "more");
  await unread();
  await count(40);
  await changed(["a"]).then(() => page());
  conns[0].error(totals().at(-1), { code: "unavailable", retryAfterMs: 200_000 });
  await tick();
  await tick(100_000);
  assert.deepEqual(await unread(), [40, 3]);
  await client.close();
  assert.equal(inbox.unread, 0);
  client.connect();
  await tick();
  await page("more");
  assert.deepEqual(await unread(), [3, 1]);
});

test("a retry of mute does not undo a later one", async (t) => {
  const { inbox, conns: [conn], tick } = await opened(t);
  const first = outcome(inbox.mute("a"));
  conn.error(conn.last("membership"), { code: "unavailable", retryAfterMs: 500 });
  await tick();
  const second = outcome(inbox.mute("a", false));
  conn.reply(conn.last("membership"), {});
  await tick(1_000);
  assert.deepEqual([conn.all("membership").map(({ payload }) => payload.muted), first.is, second.is], [[true, false], "resolved", "resolved"]);
});

/** An inbox with a joined room, in which m-1 is unread. */
async function openRoom(t) {
  const it = await opened(t);
  const [conn] = it.conns;
  const last = { type: "message", mid: "m-1", from: "ben", payload: 1, ts: 5 };
  await it.room.join();
  conn.reply(conn.last("inbox"), { channels: [{ channel: "room", unread: 2, last, ts: 5 }] });
  await it.tick();
  await it.tick(10);
  const send = (type, payload) => conn.send(type, { channel: "room", ...payload });
  const post = (mid, more) => conn.send("message", mid, { channel: "room", from: "ben", mid, offset: "o", ...more });
  const name = async (since = Date.now()) => {
    conn.send("starling:inbox", { channels: ["room"], since: { room: since } });
    await it.tick();
    return it.asked().length - 1;
  };
  return { ...it, conn, send, post, name };
}

test("events keep the entry of a joined room current, without a request", async (t) => {
  const { inbox, send, post, name } = await openRoom(t);
  const shown = async () => [await name(), inbox.entries[0].unread, inbox.entries[0].last.payload];
  post("m-3", { ts: Date.now() + 1 });
  post("m-2");
  assert.deepEqual(await shown(), [0, 4, "m-3"]);
  send("starling:read", { mid: "m-2" });
  send("starling:edited", { mid: "m-3", rev: 2, payload: "new" });
  send("starling:edited", { mid: "m-3", rev: 1, payload: "old" });
  assert.deepEqual(await shown(), [0, 1, "new"]);
  for (const mid of ["m-0", "m-3"]) send("starling:deleted", { mid, from: "ben" });
  assert.deepEqual(await shown(), [0, 0, "m-2"]);
});

for (const [what, happen] of Object.entries({
  "a gap": ({ send }) => send("gap", { gateway: "*" }),
  "a message that it does not get": ({ send }) => send("starling:position", { offset: "o" }),
  "a message that the answer may have counted": ({ post }) => post("m-0", { ts: 4 }),
  "a read of an unknown message": ({ send }) => send("starling:read", { mid: "m-0" }),
  "the deletion of a message that may be unread": ({ send }) => send("starling:deleted", { mid: "m-0", from: "ben" }),
  "the deletion of the only known message": ({ send }) => send("starling:deleted", { mid: "m-1", from: "ada" }),
  "an edit that overtakes its message": ({ send, post }) => [send("starling:edited", { mid: "m-2", rev: 1 }), post("m-2")],
  "a leave": ({ room }) => room.leave(),
  "a change before its join": async ({ room, name, tick }) => {
    const since = Date.now();
    await room.leave();
    await tick(10);
    await room.join();
    assert.equal(await name(since), 1);
  },
  "a change without an event": ({ name }) => name(0),
})) {
  test(`the entry of a joined room is requested after ${what}`, async (t) => {
    const it = await openRoom(t);
    await happen(it);
    assert.equal(await it.name(), 1);
  });
}

test("an event that crosses an answer is not lost", async (t) => {
  const { post, name, tick, conn } = await openRoom(t);
  await name(0);
  post("m-2");
  await tick();
  conn.reply(conn.last("inbox"), { channels: [{ channel: "room", unread: 0, ts: 5 }] });
  await tick();
  await tick(10);
  assert.equal(await name(), 2);
});

/**
 * Ben writes ten messages a second, so each answer crosses some. second() returns the number of requests.
 * If the room has mentions, isNamed gets the number of each message, and says whether it names the member.
 */
async function busyRoom(t, readsBehind, isNamed) {
  const it = await openRoom(t);
  const { conn, tick, post, send, name, inbox } = it;
  const state = { channel: "room", unread: 0, read: "m-1", data: { title: "Busy" }, muted: true };
  let count = 1;
  let read = 1;
  let readReply;
  let answered = 1;
  const write = async () => {
    await tick(100);
    const [mid, ts] = [`m-${++count}`, Date.now()];
    const payload = isNamed?.(count) ? { mentions: [{ id: "ada" }] } : mid;
    post(mid, { payload });
    if (readsBehind && count - readsBehind > read) send("starling:read", { mid: `m-${read = count - readsBehind}` });
    const last = { type: "message", payload, from: "ben", mid, ts };
    Object.assign(state, { last, ts, read: readReply ?? `m-${read}`, unread: Math.min(100, count - read) });
    const unread = Array.from({ length: count - read }, (_, i) => count - i);
    if (isNamed) state.mentions = Math.min(100, unread.filter(isNamed).length);
    await tick();
  };
  let since = 0;
  const second = async () => {
    const next = Date.now() + 1;
    await name(since);
    since = next;
    await write();
    const stored = { ...state };
    await write();
    const requests = it.asked().length - answered;
    answered += requests;
    if (requests > 0) conn.reply(conn.last("inbox"), { channels: [stored] });
    for (let i = 0; i < 8; i++) await write();
    if (requests === 0) assert.deepEqual(inbox.entries, [state]);
    return requests;
  };
  const seconds = async (n) => {
    let requests = "";
    while (requests.length < n) requests += await second();
    return requests;
  };
  const readAll = (reply) => { [read, readReply] = [count, reply]; };
  return { ...it, seconds, readAll, count: () => count };
}

test("a busy room that the member reads soon needs no more requests", async (t) => {
  const { seconds, send } = await busyRoom(t, 3);
  assert.match(await seconds(15), /^1{1,3}0+$/);
  send("gap", { gateway: "*" });
  assert.match(await seconds(6), /^1{1,3}0+$/);
});

test("a busy room needs no more requests once 100 messages are unread, until they are fewer", async (t) => {
  const { seconds, send, name, count, inbox, asked } = await busyRoom(t, 0);
  assert.match(await seconds(14), /^1{10,12}0+$/);
  const before = asked().length - 1;
  for (let n = count(); n > count() - 50; n--) send("starling:deleted", { mid: `m-${n}`, from: "ben" });
  assert.deepEqual([await name(), inbox.entries[0].unread], [before + 1, 100]);
});

for (const [which, isNamed] of Object.entries({ no: () => false, each: () => true, "every third": (n) => n % 3 === 0 })) {
  test(`a busy room needs no more requests if ${which} message has a mention`, async (t) => {
    assert.match(await (await busyRoom(t, 3, isNamed)).seconds(15), /^1{1,3}0+$/);
  });

  test(`a busy room that the member never reads stays exact if ${which} message has a mention`, async (t) => {
    // A tail can't tell how many mentions came before it, unless there are none, or it has 100 itself.
    assert.match(await (await busyRoom(t, 0, isNamed)).seconds(25), which === "every third" ? /^1+$/ : /^1{10,12}0+$/);
  });
}

test("a busy room's count is requested after a read up to a reply, until 100 later messages are unread", async (t) => {
  const { seconds, send, post, readAll } = await busyRoom(t, 0);
  await seconds(6);
  post("reply", { about: "m-2" });
  send("starling:read", { mid: "reply" });
  readAll("reply");
  assert.match(await seconds(20), /^1{10,18}0+$/);
});

test("a new inbox connects a closed client", async (t) => {
  const { client, tick } = await simulateJoined(t);
  await client.close();
  const inbox = new Inbox(client);
  await tick();
  assert.equal(client.status.phase, "online");
  inbox.close();
});

test("in a room of 5,000, many changes of members cause one reload, at a random time", async (t) => {
  const { room, conn, tick } = await simulateJoined(t);
  const live = new Memberships(room);
  conn.reply(conn.last("memberships"), { memberships: [{ member: "ada", role: "member" }] });
  conn.snapshot("room", ["ada"], { memberCount: 5_000, truncated: true });
  await tick();
  t.mock.method(Math, "random", () => 0.1);
  const requests = [];
  for (let i = 0; i < 3; i++) {
    conn.send("starling:memberships", { channel: "room" });
    await tick(2_000);
    requests.push(conn.all("memberships").length);
  }
  assert.deepEqual(requests, [1, 1, 2]);
  live.close();
});

test("memberships keep the furthest positions, and load again after a reconnect", async (t) => {
  const { room, conn, conns, tick } = await simulateJoined(t);
  const live = new Memberships(room);
  const seen = (member, at) => conn.send("starling:seen", { channel: "room", member, read: `m-${at}`, at });
  const answer = (memberships) => conn.reply(conn.last("memberships"), { memberships });
  const readers = async (ts, from) => {
    await tick();
    return live.seenBy({ mid: `m-${ts}`, ts, from }).join();
  };
  seen("ben", 5);
  const all = [{ member: "ada", read: "m-9", at: 9 }, { member: "ben", read: "m-2", at: 2 }, { member: "cleo" }];
  answer(all);
  assert.deepEqual([await readers(5), await readers(6)], ["ben", ""]);
  for (const at of [7, 3]) seen("cleo", at);
  assert.deepEqual([await readers(5), await readers(5, "ben"), await readers(7)], ["ben,cleo", "cleo", "cleo"]);
  assert.deepEqual(live.seenBy({ ts: 1 }), [], "an unsent message has the time of this device");

  conn.socket.terminate();
  await tick(1_000);
  assert.equal(conns[1].all("memberships").length, 1);
});
