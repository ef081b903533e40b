// Connecting, joining and reconnecting.

import assert from "node:assert/strict";
import { test } from "node:test";
import { ClosedError, RefusedError, Starling } from "@starling/client";
import { simulate } from "./lib/simulation.mjs";
import { record, suite } from "./lib/suite.mjs";
import { until } from "./lib/until.mjs";

const it = suite();

test("the first join connects with member, session and handshake=close", async () => {
  const { client, channel, conn } = await it.joined();
  assert.equal(conn.query.get("member"), "ada");
  assert.match(conn.query.get("session"), /^[0-9a-z]{16,28}$/);
  assert.equal(conn.query.get("handshake"), "close");
  assert.deepEqual(conn.offered, []);
  assert.equal(channel.state, "joined");
  const { phase, gateway, memberId, maxMessageBytes } = client.status;
  assert.deepEqual({ phase, gateway, memberId, maxMessageBytes },
    { phase: "online", gateway: "gateway-a", memberId: "ada", maxMessageBytes: 65_536 });
});

test("all channels share one connection", async () => {
  const { client, channel, conn } = await it.joined();
  const other = client.channel("other");
  await other.join({ presence: "count" });
  assert.equal(it.fake.conns.length, 1);
  assert.deepEqual((await conn.received("join", 1)).payload, { channel: "other", presence: "count" });
  const [here, there] = [record(channel), record(other)];
  conn.event("m-1", 1);
  conn.event("m-2", 2, { channel: "other" });
  conn.event("m-3", 3, { channel: "never joined" });
  conn.event("m-4", 4);
  await until(() => here.length === 2, "events");
  assert.deepEqual([here, there], [["message 1", "message 4"], ["message 2"]]);
});

test("channel() returns the same object for the same name", () => {
  const client = it.client();
  assert.equal(client.channel("room"), client.channel("room"));
  assert.equal(client.status.phase, "idle");
});

test("listeners get all fields of an event, by type or with *", async () => {
  const { channel, conn } = await it.joined();
  const got = [];
  const off = channel.on("order", (payload, event) => got.push(["order", payload, event.from, event.mid]));
  channel.on("*", (payload, event) => got.push(["*", payload, event.type]));
  conn.event("m-1", { n: 1 }, { type: "order", from: "shop" });
  conn.event(undefined, null, { type: "notice", from: undefined });
  await until(() => got.length === 3, "events");
  off();
  conn.event("m-2", 2, { type: "order" });
  await until(() => got.length === 4, "event");
  assert.deepEqual(
    got, [["order", { n: 1 }, "shop", "m-1"], ["*", { n: 1 }, "order"], ["*", null, "notice"], ["*", 2, "order"]],
  );
});

test("a reconnect joins the channels again and reports the gap and all presence changes", async () => {
  it.fake.members = ["ben", "cleo"];
  const { client, channel, conn } = await it.joined();
  const lines = record(channel);
  const states = [];
  channel.onState((state) => states.push(state));
  it.fake.members = ["cleo", "dora"];
  conn.socket.terminate();
  await until(() => lines.includes("gap away"), "gap");
  assert.deepEqual(lines.sort(), ["+dora", "-ben", "gap away"]);
  assert.deepEqual(states, ["joining", "joined"]);
  assert.equal(it.fake.conns[1].query.get("session"), conn.query.get("session"));
  assert.equal(client.status.phase, "online");
});

test("the client keeps trying, and tries at once after connect()", async () => {
  const { client, channel } = await it.joined({ backoff: { firstMs: 60_000, maxMs: 60_000 }, random: () => 1 });
  await it.fake.pause();
  await until(() => client.status.phase === "waiting", "wait");
  assert.ok(client.status.retryAt > Date.now() + 30_000);
  assert.equal(channel.state, "joining");
  await it.fake.resume();
  client.connect();
  await until(() => channel.state === "joined", "join");
});

test("a permanent refusal stops the client until connect()", async () => {
  it.fake.refusal = { code: 1008, error: { code: "bad_request", message: "member has 240 bytes, over the limit of 200" } };
  const client = it.client();
  const channel = client.channel("room");
  await assert.rejects(channel.join(), { name: "RefusedError", code: "bad_request", closeCode: 1008 });
  assert.ok(client.status.error instanceof RefusedError);
  assert.equal(client.status.phase, "failed");
  assert.equal(channel.state, "left");
  it.fake.refusal = null;
  await channel.join();
  assert.equal(client.status.phase, "online");
});

test("a permanent close reports its code", async () => {
  const { client, channel, conn } = await it.joined();
  conn.socket.close(1008, "too many malformed frames");
  await until(() => client.status.phase === "failed", "end");
  assert.ok(client.status.error instanceof ClosedError);
  assert.deepEqual([client.status.error.closeCode, client.status.error.message], [1008, "too many malformed frames"]);
  assert.equal(channel.state, "left");
});

test("a refused channel is not retried and does not delay the others", async () => {
  it.fake.answers.delete("join");
  const client = it.client();
  const secret = client.channel("secret");
  const open = client.channel("open");
  const refused = assert.rejects(secret.join(), { code: "forbidden", message: "no right to join secret" });
  const joined = open.join();
  const conn = await it.fake.conn(0);
  conn.error(await conn.received("join"), { code: "forbidden", message: "no right to join secret", channel: "secret" });
  conn.joined(await conn.received("join", 1));
  await Promise.all([refused, joined]);
  assert.deepEqual([secret.state, secret.error.code], ["refused", "forbidden"]);
  it.fake.answers.add("join");
  conn.socket.terminate();
  const second = await it.fake.conn(1);
  await until(() => open.state === "joined", "join");
  assert.deepEqual(second.all("join").map(({ payload }) => payload.channel), ["open"]);
});

test("a partial join is reported", async () => {
  it.fake.answers.delete("join");
  const channel = it.client().channel("room");
  const lines = record(channel);
  let partial;
  channel.on("join", (join) => { partial = join.partial; });
  const joined = channel.join();
  const conn = await it.fake.conn(0);
  conn.joined(await conn.received("join"), { partial: true });
  await joined;
  assert.deepEqual([partial, lines], [true, ["gap partial"]]);
});

test("joining again changes the presence mode", async () => {
  const { channel, conn } = await it.joined();
  await channel.join({ presence: "count" });
  assert.equal((await conn.received("join", 1)).payload.presence, "count");
  await channel.join({ presence: "count" });
  assert.equal(conn.all("join").length, 2);
});

test("a rate-limited change of the presence mode is retried", async () => {
  const { channel, conn } = await it.joined();
  it.fake.answers.delete("join");
  const changed = channel.join({ presence: "count" });
  conn.error(
    await conn.received("join", 1), { code: "rate_limited", message: "slow down", channel: "room", retryAfterMs: 20 },
  );
  conn.joined(await conn.received("join", 2));
  await changed;
  assert.equal(channel.state, "joined");
});

test("leaving takes effect at once", async () => {
  it.fake.members = ["ben"];
  const { channel, conn } = await it.joined();
  const lines = record(channel);
  await channel.leave();
  assert.deepEqual(conn.all("leave")[0].payload, { channel: "room" });
  assert.deepEqual([channel.state, channel.presence.size, lines], ["left", 0, []]);
  conn.event("m-1", 1);
  conn.socket.terminate();
  const second = await it.fake.conn(1);
  await second.received("ping");
  assert.deepEqual([second.all("join"), lines], [[], []]);
  await channel.leave();
});

test("a channel that is left during its join stays left", async () => {
  it.fake.answers.delete("join");
  const client = it.client();
  const channel = client.channel("room");
  const refused = assert.rejects(channel.join(), { code: "not_joined" });
  const conn = await it.fake.conn(0);
  const join = await conn.received("join");
  const left = channel.leave();
  await refused;
  conn.joined(join);
  await left;
  assert.equal(channel.state, "left");
  assert.equal(channel.presence.size, 0);
  it.fake.answers.add("join");
  await channel.join();
  assert.equal(channel.presence.size, 1);
});

test("close() leaves the channels, and a closed client can connect again", async () => {
  const { client, channel, conn } = await it.joined();
  await client.close();
  assert.equal(conn.all("leave").length, 1);
  assert.equal((await conn.end()).code, 1000);
  assert.deepEqual([client.status.phase, channel.state], ["closed", "left"]);
  await channel.join();
  assert.equal(client.status.phase, "online");
});

test("close() also works while connecting or waiting", async () => {
  it.fake.answers.delete("welcome");
  const client = it.client();
  const refused = assert.rejects(client.channel("room").join(), { name: "ClosedError" });
  const conn = await it.fake.conn(0);
  await client.close();
  await refused;
  await conn.end();
  assert.equal(client.status.phase, "closed");
});

test("invalid frames are ignored", async () => {
  const { channel, conn } = await it.joined();
  const lines = record(channel);
  for (const text of [
    "", "null", "[]", '{"type":1}', '{"type":"future:thing"}', '{"type":"typing"}', '{"type":"gap","payload":null}',
    '{"type":"presence:join","payload":7}', '{"type":"reply","id":99,"payload":{}}',
    '{"type":"x","payload":null,"id":null}',
  ]) {
    conn.socket.send(text);
  }
  conn.event("m-1", 1);
  await until(() => lines.length > 0, "event");
  assert.deepEqual(lines, ["message 1"]);
});

test("gaps and errors go to their channel", async () => {
  const { client, channel, conn } = await it.joined();
  const lines = record(channel);
  const errors = [];
  client.on("error", ({ code }) => errors.push(code));
  conn.send("gap", { channel: "room", gateway: "gateway-c" });
  conn.error(null, { code: "rate_limited", message: "too fast", channel: "room", request: "typing" });
  conn.error(null, { code: "bad_request", message: "what?" });
  await until(() => errors.length === 2, "errors");
  assert.deepEqual(lines, ["gap lost", "error rate_limited"]);
});

test("a missing WebSocket is reported when the client connects", async (t) => {
  const { WebSocket } = globalThis;
  const restore = () => { globalThis.WebSocket = WebSocket; };
  t.after(restore);
  globalThis.WebSocket = undefined;
  const client = new Starling(it.fake.url);
  it.clients.push(client);
  const problem = { name: "StarlingError", code: "invalid_options", message: /no global WebSocket/ };
  await assert.rejects(client.channel("room").join(), problem);
  assert.equal(client.status.phase, "failed");
  restore();
  await client.channel("room").join();
});

test("the URL may have any of four schemes and keeps its query", async () => {
  const client = new Starling(`${it.fake.url.replace("ws:", "http:")}?app=7`, { member: "ada" });
  it.clients.push(client);
  await client.channel("room").join();
  assert.equal(it.fake.conns[0].query.get("app"), "7");
});

test("errors without a listener are logged to the console", async (t) => {
  const logged = t.mock.method(console, "error", () => {});
  it.fake.refusal = {
    code: 1008, error: { code: "forbidden", message: "origin http://127.0.0.1:8000 is not allowed" },
  };
  const silent = it.client();
  silent.channel("room").join();
  await until(() => silent.status.phase === "failed", "end");
  assert.deepEqual(
    logged.mock.calls.map(({ arguments: [err] }) => [err.name, err.message]),
    [["RefusedError", "origin http://127.0.0.1:8000 is not allowed"]],
  );
  const heard = [];
  const other = it.client();
  other.on("error", (err) => heard.push(err.code));
  other.connect();
  await until(() => other.status.phase === "failed", "end");
  assert.deepEqual(heard, ["forbidden"]);
  assert.equal(logged.mock.callCount(), 1);
});

test("three failed attempts are reported once, but not those of a client that was connected before", async (t) => {
  const { client, fake, conns, errors, tick } = simulate(t);
  const fail = async (times) => {
    for (let n = 0; n < times; n++) {
      conns.at(-1).socket.terminate();
      await tick();
      await tick(client.status.retryAt - Date.now());
    }
  };
  fake.answers.delete("welcome");
  client.connect();
  await tick();
  await fail(2);
  assert.deepEqual(errors, []);
  await fail(1);
  assert.deepEqual(errors, ["unreachable"]);
  await fail(5);
  conns.at(-1).welcome();
  await tick();
  await fail(5);
  assert.deepEqual(errors, ["unreachable"]);

  // The next member's token may be too long for a proxy.
  void client.close();
  client.connect();
  await tick();
  await fail(2);
  assert.equal(errors.length, 1);
  await fail(1);
  assert.equal(errors.length, 2);
});
