// Edits, deletions, read positions and signals.

import assert from "node:assert/strict";
import { test } from "node:test";
import { record, suite } from "./lib/suite.mjs";
import { until } from "./lib/until.mjs";

const it = suite();
const CHANGES = ["starling:edited", "starling:deleted", "starling:read"];

/** Records a channel's changes as lists. */
function recordChanges(channel) {
  const changes = [];
  for (const type of CHANGES) channel.on(type, ({ mid, rev, payload }) => changes.push([type.slice(9), mid, rev, payload]));
  return changes;
}

const sent = (conn, type) => conn.all(type).map(({ payload }) => payload);

test("edit, delete and markRead send requests and resolve to the replies", async () => {
  const { channel, conn } = await it.joined();
  assert.deepEqual(await channel.edit("m-1", { text: "better" }), { mid: "m-1", rev: 1 });
  assert.deepEqual(await channel.delete("m-2"), { mid: "m-2" });
  assert.deepEqual(await channel.markRead("m-3"), { mid: "m-3" });
  assert.deepEqual(sent(conn, "edit"), [{ channel: "room", mid: "m-1", payload: { text: "better" } }]);
  assert.deepEqual(sent(conn, "delete"), [{ channel: "room", mid: "m-2" }]);
  assert.deepEqual(sent(conn, "read"), [{ channel: "room", mid: "m-3" }]);
});

test("changes and unread counts need no join, but a client that is not closed", async () => {
  const client = it.client();
  assert.deepEqual(await client.channel("room").edit("m-1", 1), { mid: "m-1", rev: 1 });
  const counted = client.unread(["a", "b"]);
  const conn = it.current(client);
  const request = await conn.received("unread");
  assert.deepEqual(request.payload, { channels: ["a", "b"] });
  conn.error(request, { code: "unavailable", message: "the database is away", retryAfterMs: 10 });
  const reply = { unread: { a: 3, b: 0 }, read: { a: "m-1" } };
  conn.reply(await conn.received("unread", 1), reply);
  assert.deepEqual(await counted, reply);
  assert.equal(conn.all("join").length, 0);
  await client.close();
  await assert.rejects(client.unread(["a"]), { code: "closed" });
  await assert.rejects(client.channel("room").delete("m-1"), { code: "closed" });
});

test("listeners get each change once, also during a move, and '*' gets none", async () => {
  const { client, channel, conn } = await it.joined();
  const [lines, changes] = [record(channel), recordChanges(channel)];
  const change = (from) => {
    for (const rev of [1, 2]) from.send("starling:edited", { channel: "room", mid: "m-1", rev, payload: rev });
    from.send("starling:edited", { channel: "room", mid: "m-11", rev: 2, payload: 3 });
    from.send("starling:edited", { channel: "room", mid: "m-1", rev: 12, payload: 4 });
    from.send("starling:deleted", { channel: "room", mid: "m-2", type: "message", at: 1 });
    from.send("starling:read", { channel: "room", mid: "m-1" });
  };
  change(conn);
  client.connect();
  const next = await it.fake.conn(1);
  await until(() => it.current(client) === next, "the new connection");
  change(next);
  next.event("m-3", "last");
  await until(() => lines.length > 0, "the last event");
  assert.deepEqual(changes, [
    ["edited", "m-1", 1, 1], ["edited", "m-1", 2, 2], ["edited", "m-11", 2, 3], ["edited", "m-1", 12, 4],
    ["deleted", "m-2", undefined, undefined], ["read", "m-1", undefined, undefined],
  ]);
  assert.deepEqual(lines, ['message "last"']);
});

test("read positions arrive without a join", async () => {
  const client = it.client();
  const changes = recordChanges(client.channel("room"));
  client.connect();
  await until(() => client.status.phase === "online", "connection");
  it.current(client).send("starling:read", { channel: "room", mid: "m-1" });
  await until(() => changes.length > 0, "the position");
});

test("a change moves the offset after which the next connection continues", async () => {
  it.fake.answers.delete("join");
  const channel = it.client().channel("room");
  void channel.join();
  const conn = await it.fake.conn(0);
  conn.joined(await conn.received("join"), { offset: "o-0" });
  const changes = recordChanges(channel);
  conn.send("starling:edited", { channel: "room", mid: "m-1", rev: 1, payload: 1, offset: "o-1" });
  await until(() => changes.length > 0, "the edit");
  conn.socket.terminate();
  assert.equal((await (await it.fake.conn(1)).received("join")).payload.after, "o-1");
});

test("without a connection, changes wait and keep their order with publishes", async () => {
  const { channel } = await it.joined();
  await it.fake.pause();
  await until(() => channel.state === "joining", "loss");
  const all = [
    channel.publish("n", 1), channel.edit("m-1", "old"), channel.delete("m-2"), channel.edit("m-1", "new"),
    channel.publish("n", 2),
  ];
  await it.fake.resume();
  const replies = await Promise.all(all);
  assert.deepEqual(replies[1], { mid: "m-1", rev: 1 }, "the replaced edit has the reply to the newer one");
  const frames = it.fake.conns.at(-1).frames.filter(({ type }) => /publish|edit|delete/.test(type));
  assert.deepEqual(
    frames.map(({ type, payload }) => [type, payload.payload ?? payload.mid]),
    [["publish", 1], ["delete", "m-2"], ["edit", "new"], ["publish", 2]],
  );
});

test("changes that wait for a connection are sent after the channel was left", async () => {
  const { channel } = await it.joined();
  await it.fake.pause();
  await until(() => channel.state === "joining", "loss");
  const [published, edited] = [channel.publish("n", 1), channel.edit("m-1", 1)];
  void channel.leave();
  await assert.rejects(published, { code: "not_joined" });
  await it.fake.resume();
  assert.deepEqual(await edited, { mid: "m-1", rev: 1 });
});

test("an edit that must be repeated does not overwrite a newer one", async () => {
  it.fake.answers.delete("edit");
  const { channel, conn } = await it.joined();
  const edits = [channel.edit("m-1", "old"), channel.edit("m-1", "new")];
  const [old, newer] = [await conn.received("edit"), await conn.received("edit", 1)];
  conn.error(old, { code: "rate_limited", message: "slow down", retryAfterMs: 1 });
  conn.reply(newer, { mid: "m-1", rev: 1 });
  assert.deepEqual(await Promise.all(edits), [{ mid: "m-1", rev: 1 }, { mid: "m-1", rev: 1 }]);
  await channel.publish("n", 1);
  assert.equal(conn.all("edit").length, 2);
});

test("a deletion whose answer was lost succeeds if the message no longer exists", async () => {
  it.fake.answers.delete("delete");
  const { channel, conn } = await it.joined();
  const deleted = channel.delete("m-1");
  await conn.received("delete");
  conn.socket.terminate();
  const next = await it.fake.conn(1);
  const gone = { code: "not_found", message: "no message m-1" };
  next.error(await next.received("delete"), gone);
  assert.deepEqual(await deleted, { mid: "m-1" });
  const again = assert.rejects(channel.delete("m-1"), { code: "not_found", request: "delete" });
  next.error(await next.received("delete", 1), gone);
  await again;
});

for (const [failures, outcome] of [
  [["rate_limited"], "not_found"],
  [["unavailable"], "m-1"],
  [["unavailable", "rate_limited"], "m-1"],
  [["lost", "rate_limited"], "m-1"],
]) {
  const verb = outcome === "m-1" ? "succeeds" : "fails";
  test(`a deletion ${verb} if it gets not_found after ${failures.join(" and ")}`, async () => {
    it.fake.answers.delete("delete");
    let { channel, conn } = await it.joined();
    const deleted = channel.delete("m-1").then(({ mid }) => mid, ({ code }) => code);
    let n = 0;
    for (const code of [...failures, "not_found"]) {
      const request = await conn.received("delete", n++);
      if (code === "lost") {
        conn.socket.terminate();
        [conn, n] = [await it.fake.conn(conn.index + 1), 0];
      } else conn.error(request, { code, retryAfterMs: 1 });
    }
    assert.equal(await deleted, outcome);
  });
}

test("publishes do not wait for an edit that is unavailable", async () => {
  it.fake.answers.delete("edit");
  const { client, channel, conn } = await it.joined();
  const edited = assert.rejects(channel.edit("m-1", 1), { code: "closed" });
  conn.error(await conn.received("edit"), { code: "unavailable", message: "the database is away", retryAfterMs: 60_000 });
  await channel.publish("n", 1);
  await channel.publish("n", 2);
  await client.close();
  await edited;
});

test("signals are sent once, or not at all", async () => {
  it.fake.answers.delete("publish");
  const { channel, conn } = await it.joined();
  const lost = channel.publish("cursor", 1, { store: false });
  assert.deepEqual((await conn.received("publish")).payload, { channel: "room", type: "cursor", payload: 1, store: false });
  await it.fake.pause();
  await assert.rejects(lost, { name: "StarlingError", code: "dropped" });
  await assert.rejects(channel.publish("cursor", 2, { store: false }), { code: "dropped" });
  // Nobody waits for this one. An unhandled rejection would fail the test.
  void channel.publish("cursor", 3, { store: false });
  it.fake.answers.add("publish");
  await it.fake.resume();
  await channel.publish("n", 4);
  assert.deepEqual(sent(it.fake.conns.at(-1), "publish").map(({ payload }) => payload), [4]);
});

test("of the signals with the same name, the newest one is sent after a reconnect", async () => {
  const { channel } = await it.joined();
  await it.fake.pause();
  await until(() => channel.state === "joining", "loss");
  const signal = (latest, n) => channel.publish("signal", n, { store: false, latest });
  const old = assert.rejects(signal("cursor", 1), { code: "dropped" });
  const volume = signal("volume", 2);
  for (let n = 3; n < 999; n += 1) void signal("cursor", n);
  const newest = signal("cursor", 999);
  await old;
  await it.fake.resume();
  await Promise.all([volume, newest]);
  const payloads = sent(it.fake.conns.at(-1), "publish");
  assert.deepEqual(payloads.map(({ payload, latest }) => [payload, latest]), [[2, "volume"], [999, "cursor"]]);
});
