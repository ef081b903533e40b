// Message history, and what a client receives after a reconnect or a move.

import assert from "node:assert/strict";
import { test } from "node:test";
import { record, suite } from "./lib/suite.mjs";
import { until } from "./lib/until.mjs";

const it = suite();
const range = (n) => Array.from({ length: n }, (_, i) => i);

/** A client whose first join was answered with an offset. The test answers the following ones. */
async function joined(options) {
  it.fake.answers.delete("join");
  const client = it.client();
  const channel = client.channel("room");
  const lines = record(channel);
  const done = channel.join(options);
  const conn = await it.fake.conn(0);
  conn.joined(await conn.received("join"), { offset: "o-0" });
  await done;
  return { client, channel, lines, conn };
}

/** Drops the connection, and returns the next one and its join request. */
async function reconnected(conn) {
  conn.socket.terminate();
  const next = await it.fake.conn(conn.index + 1);
  return { next, join: await next.received("join") };
}

/** Sends frames in one TCP segment, which Node's ws delivers in one task. */
function together(conn, send) {
  conn.socket._socket.cork();
  send();
  conn.socket._socket.uncork();
}

test("short offsets are made whole, for apps and for the next join", async () => {
  const { channel, conn } = await joined();
  assert.equal(conn.query.get("offsets"), "short");
  const offsets = [];
  channel.on("message", (_, { offset }) => offsets.push(offset));
  conn.event("m-1", 1, { offset: "abcdef" });
  conn.event("m-1", 1, { offset: "2.XY.3" }); // a duplicate
  conn.send("starling:position", { channel: "room", offset: "0.Z.6" });
  conn.send("starling:position", { channel: "other", offset: "unrelated" });
  conn.event("m-2", 2, { offset: "6.G.0" });
  await until(() => offsets.length === 2, "both messages");
  assert.deepEqual(offsets, ["abcdef", "ZbXYdeG"]);
  const { join } = await reconnected(conn);
  assert.equal(join.payload.after, "ZbXYdeG");
});

test("a recovered reconnect delivers what was missed, without a gap", async () => {
  const { channel, lines, conn } = await joined();
  conn.event("m-1", 1, { offset: "o-1" });
  await until(() => lines.length === 1, "the first message");
  const { next, join } = await reconnected(conn);
  assert.deepEqual(join.payload, { channel: "room", presence: "full", after: "o-1" });
  together(next, () => {
    next.joined(join, { recovered: true, partial: true, offset: "o-1" });
    for (const n of range(3_000)) next.event(`m-${n + 2}`, n + 2, { offset: `o-${n + 2}` });
  });
  await until(() => lines.length >= 3_001, "all messages");
  assert.deepEqual(lines, range(3_001).map((n) => `message ${n + 1}`));
  assert.equal(channel.state, "joined");
});

test("a reconnect that was not recovered reports one gap before the latest messages", async () => {
  const { channel, lines, conn } = await joined({ history: 2 });
  assert.deepEqual(conn.all("join")[0].payload, { channel: "room", presence: "full", limit: 2 });
  for (const n of [1, 2, 3]) conn.event(`m-${n}`, n, { offset: `o-${n}` });
  await until(() => lines.length === 3, "messages");
  const gaps = [];
  channel.on("gap", (gap) => gaps.push(gap));
  const { next, join } = await reconnected(conn);
  assert.deepEqual([join.payload.after, join.payload.limit], ["o-3", 2]);
  together(next, () => {
    next.joined(join, { recovered: false, partial: true, offset: "p-1" });
    next.event("m-3", 3, { offset: "p-2" });
    next.event("m-5", 5, { offset: "p-3" });
  });
  await until(() => lines.length === 6, "the latest messages");
  assert.deepEqual(lines.slice(3), ["gap away", "message 3", "message 5"], "also those that were delivered before");
  assert.equal(gaps.length, 1);
  assert.deepEqual([gaps[0].refill, gaps[0].awayMs > 0], [true, true]);
});

test("a gap on an open connection requests the latest messages", async () => {
  const { channel, lines, conn } = await joined({ history: 2 });
  conn.event("m-1", 1, { offset: "o-1" });
  await until(() => lines.length === 1, "the first message");
  let refill;
  channel.on("gap", (gap) => { refill = gap.refill; });
  conn.send("gap", { channel: "room", gateway: "*", offset: "o-2" });
  await until(() => conn.all("join").length === 2, "another join");
  const join = conn.all("join")[1];
  assert.equal(join.payload.limit, 2);
  together(conn, () => {
    conn.joined(join, { offset: "o-0" });
    for (const n of [1, 2]) conn.event(`m-${n}`, n, { offset: `o-${n}` });
  });
  await until(() => lines.length === 4, "the latest messages");
  assert.deepEqual([lines, refill], [["message 1", "gap lost", "message 1", "message 2"], true]);
});

test("if the connection ends after a gap, the next one delivers the latest messages", async () => {
  const { channel, lines, conn } = await joined({ history: 2 });
  let refill;
  channel.on("gap", (gap) => { refill = gap.refill; });
  conn.send("gap", { channel: "room", gateway: "*", offset: "o-2" });
  await conn.received("join", 1);
  conn.event("m-3", 3, { offset: "o-3" });
  await until(() => lines.length === 1, "message");
  const { next, join } = await reconnected(conn);
  assert.deepEqual([join.payload.after, join.payload.limit], [undefined, 2]);
  together(next, () => {
    next.joined(join, { offset: "o-2" });
    next.event("m-3", 3, { offset: "o-3" });
  });
  await until(() => lines.length === 3, "the latest messages");
  assert.deepEqual([lines, refill], [["message 3", "gap away", "message 3"], true]);
});

test("the first join can begin after an offset", async () => {
  for (const recovered of [true, false]) {
    it.fake.answers.delete("join");
    const channel = it.client().channel("room");
    const lines = record(channel);
    void channel.join({ after: "o-1" });
    const first = await it.fake.conn(0);
    assert.equal((await first.received("join")).payload.after, "o-1");
    const { next, join } = await reconnected(first);
    assert.equal(join.payload.after, "o-1");
    together(next, () => {
      next.joined(join, { recovered, partial: true, offset: "o-1" });
      next.event("m-2", 2, { offset: "o-2" });
    });
    await until(() => lines.includes("message 2"), "message");
    assert.deepEqual(lines, recovered ? ["message 2"] : ["gap away", "message 2"]);
    assert.equal((await reconnected(next)).join.payload.after, "o-2");
    await it.clients.pop().close();
    it.fake.conns.length = 0;
  }
});

test("without history on the gateway or in the join, a gap has no refill", async () => {
  for (const [options, reply] of [[{ history: 5 }, {}], [{}, { recovered: false, offset: "o-1" }]]) {
    const { channel, lines, conn } = await joined(options);
    let refill;
    channel.on("gap", (gap) => { refill = gap.refill; });
    const { next, join } = await reconnected(conn);
    next.joined(join, reply);
    await until(() => lines.length > 0, "gap");
    assert.deepEqual([lines, refill], [["gap away"], false]);
    await it.clients.pop().close();
    it.fake.conns.length = 0;
  }
});

test("the offset comes from joins, events, gaps and starling:position", async () => {
  let { channel, lines, conn } = await joined();
  for (const [offset, send] of [
    ["o-0", () => {}],
    ["o-1", () => conn.event("m-1", { offset: "not this" }, { offset: "o-1" })],
    ["o-2", () => conn.send("gap", { channel: "room", gateway: "*", offset: "o-2" })],
    ["o-3", () => conn.send("starling:position", { channel: "room", offset: "o-3" })],
  ]) {
    send();
    conn.event(undefined, "marker");
    await until(() => lines.at(-1) === 'message "marker"', "marker");
    lines.length = 0;
    const { next, join } = await reconnected(conn);
    assert.equal(join.payload.after, offset);
    next.joined(join, { recovered: true, offset });
    await until(() => channel.state === "joined", "join");
    conn = next;
  }
  assert.deepEqual(lines, []);
});

test("a move recovers what the old connection has not delivered yet, once and in order", async () => {
  const { client, lines, conn } = await joined();
  conn.event("m-0", 0, { offset: "o-0" });
  await until(() => lines.length === 1, "the first message");
  conn.send("reconnect", { reason: "drain", afterMs: 0, overlapMs: 200 });
  const next = await it.fake.conn(1);
  const join = await next.received("join");
  assert.equal(join.payload.after, "o-0");
  const events = (from, first, last) => {
    for (let n = first; n <= last; n += 1) from.event(`m-${n}`, n, { offset: `${from.gateway}-${n}` });
  };
  events(conn, 1, 1_000);
  await until(() => lines.length === 1_001, "messages of the old connection");
  next.joined(join, { recovered: true, offset: "o-0" });
  events(next, 1, 7_000);
  await until(() => lines.length === 7_001, "messages of the new connection");
  events(conn, 1_001, 7_000);
  await conn.end();
  assert.deepEqual(lines, range(7_001).map((n) => `message ${n}`));
  assert.equal(client.status.moving, false);
  const after = (await reconnected(next)).join.payload.after;
  assert.equal(after, `${next.gateway}-7000`, "the offset is that of the new connection");
});

test("a move that was not recovered is no gap, because the connections overlap", async () => {
  const { client, lines, conn } = await joined({ history: 2 });
  conn.event("m-1", 1, { offset: "o-1" });
  await until(() => lines.length === 1, "the first message");
  client.connect();
  const next = await it.fake.conn(1);
  const join = await next.received("join");
  assert.deepEqual(join.payload, { channel: "room", presence: "full", after: "o-1" });
  next.joined(join, { recovered: false, offset: "o-0" });
  next.event("m-1", 1, { offset: "o-1" });
  next.event("m-2", 2, { offset: "o-2" });
  await until(() => lines.length === 2, "messages");
  await conn.end();
  assert.deepEqual(lines, ["message 1", "message 2"]);
});

test("if the old connection breaks during a move, a gap does not promise the latest messages", async () => {
  const { client, channel, lines, conn } = await joined({ history: 2 });
  let refill;
  channel.on("gap", (gap) => { refill = gap.refill; });
  client.connect();
  const next = await it.fake.conn(1);
  const join = await next.received("join");
  conn.socket.terminate();
  await until(() => channel.state === "joining", "the end of the old connection");
  next.joined(join, { recovered: false, offset: "o-0" });
  await until(() => lines.length === 1, "gap");
  assert.deepEqual([lines, refill, join.payload.limit], [["gap away"], false, undefined]);
});

test("joining again after a leave starts anew", async () => {
  const { channel, lines, conn } = await joined({ history: 2 });
  conn.event("m-1", 1, { offset: "o-1" });
  await until(() => lines.length === 1, "message");
  await channel.leave();
  void channel.join({ history: 3 });
  const join = await conn.received("join", 1);
  assert.deepEqual(join.payload, { channel: "room", presence: "full", limit: 3 });
  conn.joined(join, { offset: "o-0" });
  conn.event("m-1", 1, { offset: "o-1" });
  await until(() => lines.length === 2, "the message again");
});

test("changing the presence mode requests no messages", async () => {
  const { channel, conn } = await joined({ history: 2 });
  void channel.join({ presence: "none" });
  assert.deepEqual((await conn.received("join", 1)).payload, { channel: "room", presence: "none" });
});

test("publishes do not wait for older messages while these cannot be read", async () => {
  const { channel, conn } = await joined({});
  const loaded = channel.history({ before: "m-9" });
  const away = { code: "unavailable", message: "older messages cannot be read now", retryAfterMs: 200 };
  conn.error(await conn.received("history"), away);
  const published = [channel.publish("n", 1), channel.publish("n", 2)];
  for (const i of [0, 1]) conn.reply(await conn.received("publish", i), { mid: `m-${i}` });
  await Promise.all(published);
  conn.reply(await conn.received("history", 1), { channel: "room", messages: [], more: false });
  assert.deepEqual((await loaded).messages, []);
});

test("history() loads older messages, also across a reconnect", async () => {
  const { channel, conn } = await joined();
  const loaded = channel.history({ before: "m-9", limit: 2 });
  assert.deepEqual((await conn.received("history")).payload, { channel: "room", before: "m-9", limit: 2 });
  const { next, join } = await reconnected(conn);
  next.joined(join, { recovered: true, offset: "o-0" });
  const messages = [{ type: "message", channel: "room", from: "ben", mid: "m-8", payload: 8, ts: 1 }];
  next.reply(await next.received("history"), { channel: "room", messages, more: true });
  const { messages: got, more } = await loaded;
  assert.deepEqual([got, more], [messages, true]);
  const refused = channel.history();
  next.error(await next.received("history", 1), { code: "bad_request", message: "no history in channel room" });
  await assert.rejects(refused, { code: "bad_request", request: "history" });
  await channel.leave();
  await assert.rejects(channel.history(), { code: "not_joined" });
});
