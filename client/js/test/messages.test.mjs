// The message list, with a scripted gateway.

import assert from "node:assert/strict";
import { test } from "node:test";
import { MessageList } from "@starling/client/messages";
import { Identity } from "../build/connection/identity.js";
import { remember } from "../build/list/item.js";
import { suite } from "./lib/suite.mjs";
import { until } from "./lib/until.mjs";

const it = suite();
const range = (first, last) => Array.from({ length: last - first + 1 }, (_, i) => first + i);
const message = (n, more = {}) => (
  { type: "message", channel: "room", from: "ben", mid: `m-${n}`, payload: n, ts: n, ...more });
const page = (first, last, more = first > 1) => ({ channel: "room", messages: range(first, last).map((n) => message(n)), more });

/** Describes the items, for example "1 2… 3!": the second is being sent, and the third has failed. */
const shown = ({ items }) => items.map(({ payload, status, deleted }) => (
  `${deleted ? "x" : JSON.stringify(payload)}${{ sent: "", sending: "…", failed: "!" }[status]}`)).join(" ");
const shows = (list, want) => until(() => shown(list) === want, `the list ${want}`)
  .catch((err) => assert.fail(`${err.message}, not ${shown(list)}`));

/** Opens a list on a joined channel, and answers its first request with messages. */
async function opened(messages = page(1, 3), options = {}) {
  const { client, channel, conn } = await it.joined();
  const list = new MessageList(channel, options);
  conn.reply(await conn.received("history"), messages);
  await until(() => !list.loading, "the messages");
  return { client, channel, conn, list };
}

/** Records what the list shows after each change. */
function record(list) {
  const seen = [];
  list.on("change", () => { if (seen.at(-1) !== shown(list)) seen.push(shown(list)); });
  return seen;
}

/** A channel without a connection, for tests with a clock of their own. */
class Fake {
  name = "room";
  state = "joined";
  read = [];
  client = {
    status: { memberId: "ada" }, getIdentity: () => new Identity(), getDevice: () => ({}),
  };
  #listeners = {};
  on(type, listener) {
    (this.#listeners[type] ??= []).push(listener);
    return () => {};
  }
  async request() { return { unread: {}, read: {} }; }
  onState() { return () => {}; }
  may() { return true; }
  offers() { return false; }
  typing = { stop() {} };
  presence = { data: new Map() };
  history() { return new Promise((resolve, reject) => { [this.reply, this.refuse] = [resolve, reject]; }); }
  publish() { return new Promise((_, reject) => { this.refusePublish = reject; }); }
  async markRead(mid) { this.read.push(mid); }
  event(n, more) { for (const listener of this.#listeners["*"]) listener(n, message(n, more)); }
  async answer(numbers) {
    this.reply({ messages: numbers.map((n) => message(n)), more: false });
    await new Promise(setImmediate);
  }
}

// The first test, because closed connections could not clear their timers.
test("a new message is marked if the user does not see it within a second", async (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const channel = new Fake();
  const list = new MessageList(channel);
  await channel.answer([1, 2]);
  list.markRead();
  channel.event(3);
  list.markRead();
  t.mock.timers.tick(5_000);
  assert.equal(list.firstUnread, undefined);
  channel.event(4);
  channel.event(5);
  t.mock.timers.tick(1_000);
  assert.equal(list.firstUnread, "m-4");
  assert.deepEqual(channel.read, ["m-2", "m-3"]);
  list.markRead();
  channel.event(6); // nobody has seen it
  t.mock.timers.tick(5_000);
  assert.deepEqual(channel.read, ["m-2", "m-3", "m-5"]);
  channel.event(7, { from: "ada" });
  list.markRead();
  list.close(); // It reports the rest at once.
  assert.deepEqual(channel.read, ["m-2", "m-3", "m-5", "m-6"]);
});

test("it shows the latest messages, new ones and older pages", async () => {
  const { conn, list } = await opened(page(51, 53), { limit: 3 });
  assert.deepEqual(conn.all("history")[0].payload, { channel: "room", limit: 3, deleted: true });
  assert.deepEqual([shown(list), list.more, list.loading], ["51 52 53", true, false]);
  const older = [list.loadOlder(), list.loadOlder()];
  assert.equal(list.loading, true);
  const request = await conn.received("history", 1);
  assert.deepEqual(request.payload, { channel: "room", before: "m-51", limit: 3, deleted: true });
  conn.event("m-54", 54);
  await shows(list, "51 52 53 54");
  conn.reply(request, page(1, 50));
  await Promise.all(older);
  assert.deepEqual([shown(list), list.more, list.loading], [range(1, 54).join(" "), false, false]);
  await list.loadOlder();
  assert.equal(conn.all("history").length, 2, "there is nothing left to load");
  const { key, ...first } = list.items[0];
  assert.equal(key, "m-1");
  assert.deepEqual(first, {
    mid: "m-1", type: "message", from: "ben", own: false, info: undefined, ts: 1, rev: 0, status: "sent", error: undefined,
    related: [], deleted: false, payload: 1,
  });
});

test("a list that is created first loads when the channel is joined, also without history", async () => {
  const room = it.client().channel("room");
  const list = new MessageList(room, { limit: 1 });
  const loading = [list.loading];
  list.on("change", () => loading.push(list.loading));
  void room.join();
  assert.deepEqual(loading, [false, true]);
  const conn = await it.fake.conn(0);
  conn.error(await conn.received("history"), { code: "bad_request", message: "no history in channel room" });
  conn.event("m-1", 1);
  await shows(list, "1");
  assert.deepEqual([list.more, list.loading], [false, false]);
  let gap;
  list.on("gap", ({ reason }) => { gap = reason; });
  conn.send("gap", { channel: "room", gateway: "*" });
  conn.error(await conn.received("history", 1), { code: "bad_request", message: "no history in channel room" });
  await until(() => gap === "lost", "the gap");
  assert.equal(shown(list), "1");
  for (const n of range(2, 7)) conn.event(`m-${n}`, n);
  await shows(list, "3 4 5 6 7");
  assert.equal(list.more, false, "nobody has the others");
});

for (const [name, first, second] of [
  ["before the reply", "event", "reply"], ["after the reply", "reply", "event"],
]) {
  test(`an own message is shown at once, and replaced by its event ${name}`, async () => {
    it.fake.answers.delete("publish");
    const { conn, list } = await opened();
    const seen = record(list);
    const payload = { text: "hi" };
    list.send("message", payload);
    payload.text = "changed later";
    const [{ key, own, from }] = list.items.slice(-1);
    assert.deepEqual([own, from], [true, "ada"]);
    const publish = await conn.received("publish");
    assert.deepEqual(publish.payload, { channel: "room", type: "message", payload: { text: "hi" }, except: "none", key });
    conn.event("m-4", 4);
    await shows(list, '1 2 3 4 {"text":"hi"}…');
    const send = {
      event: () => conn.event("m-5", { text: "hi" }, { from: "ada", key }),
      reply: () => conn.reply(publish, { mid: "m-5" }),
    };
    send[first]();
    await shows(list, '1 2 3 4 {"text":"hi"}');
    send[second]();
    conn.event("m-6", 6);
    await shows(list, '1 2 3 4 {"text":"hi"} 6');
    assert.deepEqual(seen, [
      '1 2 3 {"text":"hi"}…', '1 2 3 4 {"text":"hi"}…', '1 2 3 4 {"text":"hi"}', '1 2 3 4 {"text":"hi"} 6',
    ]);
    assert.deepEqual([list.items[4].key, list.items[4].mid], [key, "m-5"]);
  });
}

test("an own message has the info of earlier ones from the start", async () => {
  const info = { name: "Ada" };
  const { client, list } = await opened({ channel: "room", messages: [message(1, { from: "ada", info })], more: false });
  list.send("message", "hi");
  assert.deepEqual(list.items.map((item) => item.info), [info, info]);
  await it.fake.pause();
  await until(() => client.status.memberId === "", "the end of the connection");
  list.send("message", "still here?");
  assert.deepEqual(list.items.map(({ own, from }) => own && from), ["ada", "ada", "ada"]);
});

test("the same text from another device is a message of its own", async () => {
  it.fake.answers.delete("publish");
  const { conn, list } = await opened();
  list.send("message", "ok");
  const publish = await conn.received("publish");
  conn.event("m-4", "ok", { from: "ada" }); // from the phone
  await shows(list, '1 2 3 "ok" "ok"…');
  conn.event("m-5", "changed by a check", { from: "ada", key: publish.payload.key });
  await shows(list, '1 2 3 "ok" "changed by a check"');
});

test("a refused message stays with the error, until it is sent again or discarded", async () => {
  it.fake.answers.delete("publish");
  const { conn, list } = await opened();
  list.send("message", "a");
  list.send("message", "b");
  for (const n of [0, 1]) conn.error(await conn.received("publish", n), { code: "forbidden", message: "read only" });
  await shows(list, '1 2 3 "a"! "b"!');
  const [a, b] = list.items.slice(-2);
  assert.deepEqual([a.error.code, a.error.message], ["forbidden", "read only"]);
  list.discard(b);
  assert.equal(shown(list), '1 2 3 "a"!');
  list.retry(a);
  list.retry(a);
  assert.equal(shown(list), '1 2 3 "a"…');
  const again = await conn.received("publish", 2);
  assert.equal(again.payload.key, conn.all("publish")[0].payload.key, "gateways must recognize it");
  conn.reply(again, { mid: "m-4" });
  await shows(list, '1 2 3 "a"');
  assert.equal(conn.all("publish").length, 3);
});

test("a message that was accepted before the connection broke is shown once", async () => {
  it.fake.answers.delete("publish");
  const { conn, list } = await opened();
  const seen = record(list);
  list.send("message", "hi");
  const { key } = (await conn.received("publish")).payload;
  conn.socket.terminate();
  const next = await it.fake.conn(1);
  next.event("m-4", "hi", { from: "ada", key });
  next.reply(await next.received("publish"), { mid: "m-4" });
  next.reply(await next.received("history"), page(1, 3));
  next.event("m-5", 5);
  await shows(list, '1 2 3 "hi" 5');
  assert.deepEqual(seen, ['1 2 3 "hi"…', '1 2 3 "hi"', '1 2 3 "hi" 5']);
});

test("after a gap, it shows what the history has", async () => {
  const { conn, list } = await opened(page(1, 3), { limit: 3 });
  for (const [n, answer, want, more] of [
    [1, page(1, 5), "1 2 3 4 5", false],
    [2, page(20, 34), range(20, 34).join(" "), true], // five pages, and a hole that loadOlder fills
    [3, { messages: [message(19), message(40)], more: false }, "19 40", false], // a backup was restored
  ]) {
    conn.send("gap", { channel: "room", gateway: "*" });
    conn.reply(await conn.received("history", n), answer);
    await shows(list, want);
    assert.equal(list.more, more);
  }
});

test("messages that are delivered again after a gap change nothing", async () => {
  const { conn, list } = await opened(page(1, 3));
  const [, second] = list.items;
  conn.send("gap", { channel: "room", gateway: "*" });
  const request = await conn.received("history", 1);
  for (const n of [2, 3, 9]) conn.event(`m-${n}`, n);
  await shows(list, "1 2 3 9");
  conn.reply(request, { channel: "room", messages: [1, 2, 3, 8, 9].map((n) => message(n)), more: true });
  await shows(list, "1 2 3 8 9");
  assert.equal(list.items[1].key, second.key);
});

test("a page of older messages that the list has outrun is dropped", async () => {
  const { conn, list } = await opened(page(20, 22), { limit: 3 });
  const older = list.loadOlder();
  const request = await conn.received("history", 1);
  conn.send("gap", { channel: "room", gateway: "*" });
  conn.reply(await conn.received("history", 2), page(140, 202));
  await shows(list, range(140, 202).join(" "));
  conn.reply(request, page(17, 19));
  await older;
  assert.equal(shown(list), range(140, 202).join(" "));
  const last = list.loadOlder();
  conn.reply(await conn.received("history", 3), { channel: "room", messages: [], more: true });
  await last;
  assert.equal(list.more, false, "an empty page is the last one");
});

test("joining anew loads what was missed", async () => {
  const { client, channel, conn, list } = await opened(page(1, 3));
  client.on("error", () => {});
  await channel.leave();
  void channel.join();
  conn.reply(await conn.received("history", 1), page(1, 4));
  await shows(list, "1 2 3 4");
  conn.error(null, { code: "forbidden", channel: "room", request: "auth" });
  await until(() => channel.state === "refused", "the refusal");
  void channel.join();
  conn.reply(await conn.received("history", 2), page(1, 5));
  await shows(list, "1 2 3 4 5");
});

test("related events belong to their messages, and pages without messages are skipped", async () => {
  const reaction = (n, mid, emoji) => message(n, { type: "reaction", payload: { mid, emoji } });
  const { conn, list } = await opened(
    { channel: "room", messages: [message(8), reaction(9, "m-2", "👍"), reaction(10, "m-8", "🎉")], more: true },
    { types: ["message"], about: { reaction: "mid" }, limit: 3 },
  );
  const reactions = () => list.items.map(({ related }) => related.map(({ payload }) => payload.emoji).join("")).join();
  assert.deepEqual([shown(list), reactions()], ["8", "🎉"]);
  conn.event("m-11", { mid: "m-8", emoji: "👀" }, { type: "reaction" });
  await until(() => reactions() === "🎉👀", "the reaction");
  edited(conn, 11, 1, { mid: "m-8", emoji: "🔥" });
  await until(() => reactions() === "🎉🔥", "the other reaction");
  const [before] = list.items;
  conn.event("m-12", [1, 2], { type: "cursor" });
  conn.event("m-13", 13);
  await shows(list, "8 13");
  assert.equal(list.items[0], before, "an item that has not changed is the same");
  const older = list.loadOlder();
  conn.reply(await conn.received("history", 1), { channel: "room", messages: [message(7, { type: "cursor" })], more: true });
  const request = await conn.received("history", 2);
  assert.equal(request.payload.before, "m-7");
  conn.reply(request, { channel: "room", messages: [message(1), message(2)], more: false });
  await older;
  assert.deepEqual([shown(list), reactions()], ["1 2 8 13", ",👍,🎉🔥,"]);
});

test("a long session keeps the latest messages, and what the user looks at", async () => {
  const { conn, list } = await opened(page(101, 102), { limit: 4 });
  for (const n of range(103, 125)) conn.event(`m-${n}`, n);
  await shows(list, range(106, 125).join(" "));
  const older = list.loadOlder();
  const request = await conn.received("history", 1);
  assert.equal(request.payload.before, "m-106");
  conn.reply(request, page(104, 105));
  await older;
  conn.event("m-126", 126);
  await shows(list, range(104, 126).join(" "));
});

test("after close, it neither listens nor changes", async () => {
  const { channel, conn, list } = await opened();
  const seen = record(list);
  list.close();
  let last;
  channel.on("message", (payload) => { last = payload; });
  conn.event("m-4", 4);
  await until(() => last === 4, "the event");
  assert.deepEqual([shown(list), seen], ["1 2 3", []]);
});

/** Sends the frame of a change. */
const edited = (conn, n, rev, payload) => conn.send("starling:edited", { channel: "room", mid: `m-${n}`, rev, payload });
const deleted = (conn, n, more = {}) => conn.send(
  "starling:deleted", { channel: "room", mid: `m-${n}`, type: "message", from: "ben", at: n, ...more }, { ts: n });

test("messages change in their place, whatever arrives first", async () => {
  const { conn, list } = await opened(page(11, 13));
  edited(conn, 12, 2, "second");
  edited(conn, 12, 1, "first");
  deleted(conn, 13);
  edited(conn, 13, 5, "too late");
  await shows(list, '11 "second" x');
  assert.deepEqual([list.items[1].rev, list.items[2].payload, list.items[2].from], [2, null, "ben"]);

  edited(conn, 14, 2, "new"); // before its message
  edited(conn, 14, 1, "old");
  deleted(conn, 15, { at: 15 });
  conn.event("m-14", 14);
  conn.event("m-15", 15);
  await shows(list, '11 "second" x x "new"');
  deleted(conn, 16, { at: 16 });
  await shows(list, '11 "second" x x x "new"');

  edited(conn, 9, 1, "older"); // not loaded yet
  deleted(conn, 10);
  edited(conn, 10, 1, "too late");
  const older = list.loadOlder();
  conn.reply(await conn.received("history", 1), page(9, 10));
  await older;
  assert.equal(shown(list), '"older" x 11 "second" x x x "new"');

  it.fake.answers.delete("publish");
  list.send("message", "hi");
  const publish = await conn.received("publish");
  edited(conn, 17, 1, "hi!");
  conn.reply(publish, { mid: "m-17" });
  await shows(list, '"older" x 11 "second" x x x "new" "hi!"');
});

test("of simultaneous edits, the last event counts", async () => {
  it.fake.answers.delete("edit");
  const { conn, list } = await opened();
  const edit = list.edit(list.items[1], "mine");
  const request = await conn.received("edit");
  edited(conn, 2, 1, "mine");
  edited(conn, 2, 1, "ours");
  conn.reply(request, { mid: "m-2", rev: 1 });
  await edit;
  assert.equal(shown(list), '1 "ours" 3');

  edited(conn, 4, 1, "winner"); // before a copy of the message with the other edit
  conn.send("message", "loser", { channel: "room", from: "ben", mid: "m-4", rev: 1 });
  await shows(list, '1 "ours" 3 "winner"');
});

test("own changes are shown at once, and undone if they are refused", async () => {
  for (const type of ["edit", "delete"]) it.fake.answers.delete(type);
  const { conn, list } = await opened();
  const changes = [list.edit(list.items[1], "b"), list.delete(list.items[2])];
  assert.equal(shown(list), '1 "b"… x…');
  conn.error(await conn.received("edit"), { code: "forbidden", message: "not the author" });
  conn.reply(await conn.received("delete"), { mid: "m-3" });
  await assert.rejects(changes[0], { code: "forbidden" });
  await changes[1];
  assert.equal(shown(list), "1 2 x");

  const edit = list.edit(list.items[1], "c");
  const request = await conn.received("edit", 1);
  assert.deepEqual(request.payload, { channel: "room", mid: "m-2", payload: "c" });
  edited(conn, 2, 1, "c");
  edited(conn, 2, 2, "by a moderator");
  conn.reply(request, { mid: "m-2", rev: 1 });
  await edit;
  await shows(list, '1 "by a moderator" x');

  const first = list.edit(list.items[1], "d");
  const sent = await conn.received("edit", 2);
  const second = list.edit(list.items[1], "e");
  conn.reply(sent, { mid: "m-2", rev: 3 });
  await first;
  assert.equal(shown(list), '1 "e"… x');
  conn.reply(await conn.received("edit", 3), { mid: "m-2", rev: 4 });
  await second;
  assert.equal(shown(list), '1 "e" x');
});

test("a deleted reaction disappears, and a failed message that is deleted, too", async () => {
  it.fake.answers.delete("publish");
  const { conn, list } = await opened(page(1, 1), { about: { reaction: "mid" } });
  conn.event("m-2", { mid: "m-1" }, { type: "reaction", from: "ada" });
  await until(() => list.items[0].related.length === 1, "the reaction");
  const done = list.delete(list.items[0].related[0]);
  assert.deepEqual(list.items[0].related, []);
  await done;
  deleted(conn, 2, { type: "reaction" });
  deleted(conn, 3, { type: "reaction" });
  list.send("message", "no");
  conn.error(await conn.received("publish"), { code: "forbidden" });
  await shows(list, '1 "no"!');
  await list.delete(list.items[1]);
  assert.equal(shown(list), "1");
});

/** Opens a list whose member has read until a message. */
async function unread(mid, messages = page(1, 4)) {
  const { channel, conn } = await it.joined();
  const list = new MessageList(channel, { limit: 4 });
  conn.reply(await conn.received("unread"), { unread: { room: 1 }, read: mid ? { room: mid } : {} });
  conn.reply(await conn.received("history"), messages);
  await until(() => !list.loading, "the messages");
  return { channel, conn, list };
}

test("the first unread message is marked until there are newer ones", async (t) => {
  const { conn, list } = await unread("m-2");
  assert.equal(list.firstUnread, "m-3");
  list.markRead();
  assert.equal(list.firstUnread, "m-3", "it stays while the user reads");
  assert.deepEqual((await conn.received("read")).payload, { channel: "room", mid: "m-4" });
  conn.event("m-5", 5);
  await shows(list, "1 2 3 4 5");
  list.markRead();
  assert.equal(list.firstUnread, "m-3");

  t.after(() => { delete globalThis.document; });
  globalThis.document = { hidden: true };
  conn.event("m-6", 6);
  conn.event("m-7", 7);
  await shows(list, range(1, 7).join(" "));
  list.markRead(); // nobody sees it
  assert.equal(list.firstUnread, "m-6");
  globalThis.document.hidden = false;
  list.markRead();
  assert.equal(list.firstUnread, "m-6");
  list.send("message", "hi");
  assert.equal(list.firstUnread, undefined);
  assert.equal((await conn.received("read", 1)).payload.mid, "m-7", "the reports are bundled");
});

test("what was seen is marked as read once the page is visible", async (t) => {
  const page = new EventTarget();
  const show = (visible) => {
    globalThis.document = { hidden: !visible };
    page.dispatchEvent(new Event("visibilitychange"));
  };
  for (const name of ["addEventListener", "removeEventListener"]) globalThis[name] = page[name].bind(page);
  t.after(() => {
    for (const name of ["document", "addEventListener", "removeEventListener"]) delete globalThis[name];
  });
  show(false);
  const channel = new Fake();
  const list = new MessageList(channel);
  await channel.answer([1, 2]);
  list.markRead();
  assert.deepEqual(channel.read, []);
  show(true);
  assert.deepEqual(channel.read, ["m-2"]);

  show(false);
  list.markRead();
  channel.event(3); // below the visible part of the list
  show(true);
  assert.deepEqual(channel.read, ["m-2"]);

  channel.event(4);
  list.markRead();
  show(false);
  assert.deepEqual(channel.read, ["m-2", "m-4"], "the page may be closed before the next report is due");
  list.close();
});

test("an own message ends typing, and has the name and picture of its author at once", async () => {
  const { channel, conn } = await it.joined();
  const list = new MessageList(channel, { about: { reaction: "mid" } });
  conn.send("presence:update", { channel: "room", memberId: "ada", data: { name: "Ada" } });
  await until(() => channel.presence.data.size === 1, "the data");
  channel.typing.start();
  list.send("reaction", { mid: "m-1" });
  assert.ok(channel.typing.active);
  list.send("message", "hi");
  assert.ok(!channel.typing.active);
  assert.deepEqual(list.items.at(-1).info, { name: "Ada" });
});

test("signals and late answers change nothing, and requests without an answer are repeated", async () => {
  const channel = new Fake();
  const list = new MessageList(channel);
  const fails = async (refuse, name) => {
    refuse(Object.assign(new Error("no answer"), { name }));
    await new Promise(setImmediate);
  };
  const { reply } = channel;
  await fails(channel.refuse, "TimeoutError");
  assert.notEqual(channel.reply, reply);
  await channel.answer([1]);
  channel.event(2, { signal: true });
  list.send("message", 3);
  channel.event(3, { from: "ada", key: list.items[1].key });
  await fails(channel.refusePublish, "TimeoutError");
  assert.equal(shown(list), "1 3");

  const other = new MessageList(channel);
  await fails(channel.refuse, "ClosedError");
  assert.equal(other.loading, true, "it tries again once the channel is joined");
  const closed = new MessageList(channel);
  closed.close();
  await channel.answer([1]);
  assert.deepEqual(closed.items, []);
});

test("what the member has read on another device is not marked", async () => {
  const messages = range(1, 4).map((n) => message(n, { from: n === 2 ? "ada" : "ben" }));
  const { channel, conn, list } = await unread("m-1", { channel: "room", messages, more: false });
  assert.equal(list.firstUnread, "m-3", "own messages are never unread");
  conn.send("starling:read", { channel: "room", mid: "m-3" });
  await until(() => list.firstUnread === "m-4", "the position");
  conn.send("starling:read", { channel: "room", mid: "m-4" });
  await until(() => list.firstUnread === undefined, "the position");
  list.markRead();
  list.close();
  await channel.markRead("m-9");
  assert.deepEqual(conn.all("read").map(({ payload }) => payload.mid), ["m-9"], "the gateway knows the others");
});

test("the furthest position counts, whatever arrives first", async () => {
  const { channel, conn } = await it.joined();
  const list = new MessageList(channel);
  conn.reply(await conn.received("history"), page(1, 4));
  await shows(list, "1 2 3 4");
  conn.send("starling:read", { channel: "room", mid: "m-3" });
  conn.reply(await conn.received("unread"), { unread: { room: 3 }, read: { room: "m-1" } });
  conn.send("starling:read", { channel: "room", mid: "m-2" });
  conn.event("m-5", 5);
  await shows(list, "1 2 3 4 5");
  assert.equal(list.firstUnread, "m-4");
});

test("only the latest changes of messages that are not loaded are kept", () => {
  const changes = new Map();
  for (const n of range(1, 1_001)) remember(changes, `m-${n}`, { rev: 1 });
  assert.deepEqual([changes.size, changes.has("m-1")], [1_000, false]);
});

test("the member may have read until an event that is not shown", async () => {
  const { channel, conn } = await it.joined();
  const list = new MessageList(channel, { types: ["message"] });
  conn.reply(await conn.received("unread"), { unread: { room: 1 }, read: { room: "m-2" } });
  const messages = [message(1), message(2, { type: "cursor" }), message(3)];
  conn.reply(await conn.received("history"), { channel: "room", messages, more: true });
  await shows(list, "1 3");
  assert.equal(list.firstUnread, "m-3");
  conn.event("m-4", 0, { type: "cursor" });
  conn.event("m-5", 5);
  await shows(list, "1 3 5");
  conn.send("starling:read", { channel: "room", mid: "m-4" });
  await until(() => list.firstUnread === "m-5", "the position");
});

test("unread messages that are not loaded are marked once they are", async () => {
  const { conn, list } = await unread("m-8", page(11, 14));
  assert.equal(list.firstUnread, undefined);
  const older = list.loadOlder();
  conn.reply(await conn.received("history", 1), page(7, 10));
  await older;
  assert.equal(list.firstUnread, "m-9");
});
