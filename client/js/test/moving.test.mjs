// Moving between gateways without losing or repeating anything.

import assert from "node:assert/strict";
import { test } from "node:test";
import { record, suite } from "./lib/suite.mjs";
import { until } from "./lib/until.mjs";

const it = suite();

/** A client in two channels, during a move. The test answers the joins on the new connection. */
async function moving({ overlapMs = 200, ...options } = {}) {
  it.fake.names = ["gateway-a", "gateway-b"];
  it.fake.members = ["ben"];
  const { client, channel, conn } = await it.joined(options);
  const other = client.channel("other");
  await other.join();
  it.fake.answers.delete("join");
  conn.send("reconnect", { reason: "drain", afterMs: 0, overlapMs });
  const next = await it.fake.conn(1);
  await next.received("join", 1);
  return { client, channel, other, conn, next, joins: next.all("join") };
}

test("a move connects first", async () => {
  const { client, conn, next, joins } = await moving();
  assert.equal(next.query.get("session"), conn.query.get("session"), "both connections have the same session");
  assert.deepEqual([client.status.moving, client.status.gateway], [true, "gateway-a"]);
  next.joined(joins[0]);
  conn.event("m-1", 1);
  await until(() => client.status.moving, "the move goes on until every channel has its answer");
  next.joined(joins[1]);
  await until(() => client.status.gateway === "gateway-b", "move");
  assert.equal((await conn.end()).code, 1000);
  assert.equal(conn.all("leave").length, 0, "the client does not leave");
});

test("messages do not overtake one that waits for its answer on the old connection", async () => {
  const { client, channel, other, conn, next, joins } = await moving({ overlapMs: 60_000 });
  it.fake.answers.delete("publish");
  const first = channel.publish("message", "first");
  const waiting = await conn.received("publish");
  it.fake.answers.add("publish");
  for (const join of joins) next.joined(join);
  await until(() => client.status.gateway === "gateway-b", "move");
  const second = channel.publish("message", "second");
  await channel.publish("cursor", "signal", { store: false });
  await other.publish("message", "elsewhere");
  conn.reply(waiting, { mid: "m-1" });
  await Promise.all([first, second]);
  assert.deepEqual(next.all("publish").map(({ payload }) => payload.payload), ["signal", "elsewhere", "second"]);
});

test("events of both connections arrive once, and presence does not flicker", async () => {
  const { client, channel, conn, next, joins } = await moving();
  const lines = record(channel);
  const states = [];
  channel.onState((state) => states.push(state));
  next.joined(joins[0]);
  next.joined(joins[1]);
  next.event("both", "on both");
  conn.event("both", "on both");
  conn.event("old", "on the old one");
  next.event("new", "on the new one");
  next.event("marker", "marker", { channel: "other" });
  await until(() => client.status.gateway === "gateway-b", "move");
  for (const from of [conn, next]) from.event(undefined, `without an id, from ${from.gateway}`);
  await conn.end();
  assert.deepEqual(lines.sort(), [
    'message "on both"', 'message "on the new one"', 'message "on the old one"',
    'message "without an id, from gateway-b"',
  ]);
  assert.deepEqual(states, []);
});

test("joining and leaving during a move applies to both connections", async () => {
  const { client, conn, next, joins } = await moving({ overlapMs: 60_000 });
  const third = client.channel("third");
  const joined = third.join();
  conn.joined(await conn.received("join", 2));
  await joined;
  next.joined(joins[0]);
  next.joined(joins[1]);
  next.joined(await next.received("join", 2));
  await until(() => client.status.gateway === "gateway-b", "move");
  await third.leave();
  assert.equal(conn.all("leave").length, 1);
  assert.equal(next.all("leave").length, 1);
});

test("a channel that the new gateway refuses ends, and the others move", async () => {
  const { client, channel, other, next, joins } = await moving();
  next.error(joins[0], { code: "forbidden", message: "no more", channel: "room" });
  next.joined(joins[1]);
  await until(() => client.status.gateway === "gateway-b", "move");
  assert.deepEqual([channel.state, other.state], ["refused", "joined"]);
});

test("a move waits for a join that needs a new token", async () => {
  const tokens = ["a.b.c", "d.e.f"];
  const { client, channel, conn, next, joins } = await moving({ getToken: () => tokens.shift() });
  next.error(joins[0], { code: "forbidden", message: "not yet", channel: "room" });
  next.joined(joins[1]);
  assert.deepEqual((await next.received("auth")).payload, { token: "d.e.f" });
  const again = await next.received("join", 2);
  assert.equal(client.status.gateway, "gateway-a");
  next.joined(again);
  await until(() => client.status.gateway === "gateway-b", "move");
  assert.deepEqual([channel.state, conn.all("auth").length], ["joined", 0]);
});

test("if the old connection ends during a move, the new one replaces it at once", async () => {
  const { client, channel, other, conn, next, joins } = await moving();
  next.joined(joins[0]);
  await until(() => channel.presence.members.length === 2, "snapshot");
  conn.socket.terminate();
  await until(() => client.status.gateway === "gateway-b", "move");
  await until(() => channel.state === "joined", "join");
  assert.equal(other.state, "joining");
  next.joined(joins[1]);
  await until(() => other.state === "joined", "join");
});

test("a failed move keeps the connection and is retried", async () => {
  it.fake.names = ["gateway-a", "gateway-b", "gateway-c"];
  const { client, channel, conn } = await it.joined();
  it.fake.refusal = { code: 1013, error: { code: "unavailable", message: "draining, too", retryAfterMs: 10 } };
  conn.send("reconnect", { reason: "drain", afterMs: 0, overlapMs: 50 });
  await it.fake.conn(1);
  assert.equal(channel.state, "joined");
  it.fake.refusal = null;
  await until(() => client.status.gateway === "gateway-c", "move");
  await conn.end();
});

test("repeated moves are spaced out", async () => {
  it.fake.names = ["gateway-a", "gateway-b"];
  const { client, conn } = await it.joined({ backoff: { firstMs: 60_000, maxMs: 60_000 }, random: () => 1 });
  conn.send("reconnect", { reason: "drain", afterMs: 0, overlapMs: 50 });
  await until(() => client.status.retryAt > 0, "wait");
  assert.deepEqual([client.status.phase, it.fake.conns.length], ["online", 1]);
});

test("connect() moves to a new connection", async () => {
  it.fake.names = ["gateway-a", "gateway-b"];
  const { client, conn } = await it.joined();
  client.connect();
  client.connect();
  await until(() => client.status.gateway === "gateway-b", "move");
  await conn.end();
  assert.equal(it.fake.conns.length, 2);
});

test("a move keeps the typing flag", async () => {
  it.fake.names = ["gateway-a", "gateway-b"];
  const { client, channel, conn } = await it.joined();
  channel.typing.start(Infinity);
  client.connect();
  const next = await it.fake.conn(1);
  assert.deepEqual((await next.received("typing")).payload, { channel: "room", typing: true });
  channel.typing.stop();
  assert.equal((await next.received("typing", 1)).payload.typing, false);
  await conn.end();
});

test("typing members are listed until they leave or the connection ends", async () => {
  const { channel, conn } = await it.joined();
  const said = [];
  channel.typing.on("change", (members) => said.push(members.join()));
  const typing = (memberId, on) => conn.send("typing", { channel: "room", memberId, typing: on });
  typing("ben", true);
  typing("ben", true);
  typing("cleo", true);
  conn.send("presence:leave", { channel: "room", memberId: "ben" });
  typing("cleo", false);
  typing("dora", true);
  await until(() => said.at(-1) === "dora", "typing");
  conn.socket.terminate();
  await until(() => channel.typing.members.length === 0, "end");
  assert.deepEqual(said, ["ben", "ben,cleo", "cleo", "", "dora", ""]);
});
