// When requests are repeated or given up, with a simulated clock.

import assert from "node:assert/strict";
import { test } from "node:test";
import { outcome, simulate, simulateJoined } from "./lib/simulation.mjs";
import { record } from "./lib/suite.mjs";

const payloads = (conn, type) => conn.all(type).map(({ payload }) => payload.payload);

for (const [options, timeoutMs, ms] of [
  [{}, undefined, 100_000], [{ publishTimeoutMs: 500 }, undefined, 500], [{}, 30, 30], [{}, 999_999, 110_000],
]) {
  test(`a publish times out after ${ms} ms, and frees its place in the queue`, async (t) => {
    const { fake, room, takes } = await simulateJoined(t, { maxQueued: 1, ...options });
    fake.answers.delete("publish");
    const published = outcome(room.publish("n", 1, { timeoutMs }));
    await takes(ms, () => published.is === "timeout");
    assert.deepEqual([published.err.name, "cause" in published.err], ["TimeoutError", false]);
    fake.answers.add("publish");
    await room.publish("n", 2);
  });
}

for (const [type, code, pausesAll] of [
  ["publish", "rate_limited", true], ["publish", "unavailable", true], ["edit", "rate_limited", true],
  ["edit", "unavailable", false], ["history", "rate_limited", false], ["unread", "rate_limited", false],
]) {
  test(`${code} for ${type} delays ${pausesAll ? "all requests" : "only that request"}`, async (t) => {
    const { fake, client, room, conn, tick, takes } = await simulateJoined(t);
    fake.answers.delete(type);
    const request = type === "unread" ? client.unread(["room"]) : room[type](type === "history" ? {} : "m-1", 1);
    conn.error(conn.last(type), { code, retryAfterMs: 300 });
    await tick();
    const read = outcome(room.markRead("m-1"));
    await takes(300, () => conn.all(type).length === 2);
    conn.error(conn.last(type), { code });
    await takes(1_000, () => conn.all(type).length === 3);
    assert.equal(read.is, pausesAll ? undefined : "resolved");
    conn.reply(conn.last(type), {});
    await request;
    await tick();
    assert.equal(read.is, "resolved");
  });
}

test("requests leave no timers behind, whether they succeed or wait until close()", async (t) => {
  const { fake, client, room, conn, tick, timers } = await simulateJoined(t);
  await room.publish("n", 1);
  fake.answers.delete("publish");
  const published = outcome(room.publish("n", 2));
  conn.error(conn.last("publish"), { code: "rate_limited", retryAfterMs: 60_000 });
  await tick();
  void outcome(room.publish("n", 3));
  await client.close();
  await tick(1_000);
  assert.deepEqual([published.is, timers.size], ["closed", 0]);
});

test("leaving a channel does not affect the waiting requests of another", async (t) => {
  const { fake, client, room, conn, tick, takes } = await simulateJoined(t);
  await client.channel("other").join();
  fake.answers.delete("publish");
  const published = outcome(room.publish("n", 1));
  conn.error(conn.last("publish"), { code: "rate_limited" });
  await tick();
  fake.answers.add("publish");
  await client.channel("other").leave();
  await takes(1_000, () => published.is === "resolved");
});

test("a request only replaces one of the same type, channel and message", async (t) => {
  const { client, room, conn, conns, tick } = await simulateJoined(t);
  conn.socket.terminate();
  await tick();
  const all = [room.edit("m-1", 1), client.channel("other").edit("m-1", 2), room.edit("m-2", 3), room.delete("m-1")];
  await tick(1_000);
  await Promise.all(all);
  assert.deepEqual([payloads(conns[1], "edit").sort(), conns[1].all("delete").length], [[1, 2, 3], 1]);
});

test("edits wait for a pending join, and a publish never uses a channel that was left", async (t) => {
  const { fake, client, room, conn, conns, tick } = await simulateJoined(t);
  for (const type of ["join", "publish"]) fake.answers.delete(type);
  const other = client.channel("other");
  void other.join();
  const edited = outcome(other.edit("m-1", 1));
  void outcome(room.publish("n", 1));
  await room.leave();
  assert.equal(edited.is, undefined);
  conn.socket.terminate();
  await tick(1_000);
  conns[1].joined(conns[1].last("join"));
  await tick();
  assert.deepEqual([edited.is, conns[1].all("publish")], ["resolved", []]);
});

test("not_found is only a success for a deletion, and other refusals never are", async (t) => {
  const { fake, room, conn, tick } = await simulateJoined(t);
  for (const [type, code] of [["edit", "not_found"], ["delete", "forbidden"]]) {
    fake.answers.delete(type);
    const changed = outcome(room[type]("m-1", 1));
    conn.error(conn.last(type), { code: "unavailable" });
    await tick(1_000);
    conn.error(conn.last(type), { code });
    await tick();
    assert.equal(changed.is, code);
  }
});

test("a refused signal is dropped, unless it has a name", async (t) => {
  const { fake, room, conn, tick } = await simulateJoined(t);
  fake.answers.delete("publish");
  const signals = [undefined, "cursor"].map((latest, n) => outcome(room.publish("n", n, { store: false, latest })));
  for (const request of conn.all("publish")) conn.error(request, { code: "rate_limited" });
  await tick();
  // Only signals replace each other.
  fake.checksFrames = false;
  void outcome(room.publish("n", 2, { latest: "cursor" }));
  fake.answers.add("publish");
  await tick(1_000);
  assert.deepEqual([signals.map(({ is }) => is), payloads(conn, "publish")], [["dropped", "resolved"], [0, 1, 1, 2]]);
});

test("a publish may be exactly as large as the limit", async (t) => {
  const { fake, room } = simulate(t);
  const empty = JSON.stringify({ channel: "room", type: "n", payload: "", key: "k" });
  fake.maxMessageBytes = 64 + empty.length + Buffer.byteLength("aé€😀");
  await room.join();
  await room.publish("n", "aé€😀", { key: "k" });
  await assert.rejects(room.publish("n", "aé€😀a", { key: "k" }), { code: "too_large" });
});

test("a join is retried after up to twice the gateway's delay, until the channel is left", async (t) => {
  t.mock.method(Math, "random", () => 0.5);
  const { fake, room, conns, tick, takes, errors } = simulate(t);
  const lines = record(room);
  fake.answers.delete("join");
  const joined = outcome(room.join());
  await tick();
  const [conn] = conns;
  const refuse = (retryAfterMs) => conn.error(conn.last("join"), { code: "rate_limited", retryAfterMs });
  refuse(200);
  await takes(300, () => conn.all("join").length === 2);
  refuse();
  await takes(1_500, () => conn.all("join").length === 3);
  assert.deepEqual([lines, errors], [Array(2).fill("error rate_limited"), Array(2).fill("rate_limited")]);
  refuse();
  await tick();
  await room.leave();
  await tick(5_000);
  assert.deepEqual([joined.is, conn.all("join").length], ["not_joined", 3]);
});

test("a pending join is only repeated for another presence mode, which replaces its retry", async (t) => {
  const { fake, client, conn, tick } = await simulateJoined(t);
  fake.answers.delete("join");
  const other = client.channel("other");
  const joins = [other.join(), other.join()];
  conn.error(conn.last("join"), { code: "unavailable" });
  await tick();
  joins.push(other.join({ presence: "count" }));
  conn.joined(conn.last("join"));
  await Promise.all(joins);
  await tick(5_000);
  assert.deepEqual(conn.all("join").map(({ payload }) => payload.presence), ["full", "full", "count"]);
});

test("a refused join is reported on its channel, and can be tried again", async (t) => {
  const { fake, client, conn, tick } = await simulateJoined(t);
  fake.answers.delete("join");
  const other = client.channel("other");
  const lines = record(other);
  void other.join();
  conn.error(conn.last("join"), { code: "too_many_channels" });
  await tick(5_000);
  assert.deepEqual([lines, conn.all("join").length], [["error too_many_channels"], 2]);
  await assert.rejects(other.publish("n", 1), { code: "too_many_channels" });
  void other.join();
  assert.deepEqual([other.state, other.error], ["joining", undefined]);
});

test("without getToken, forbidden joins fail at once", async (t) => {
  const { fake, client, conn, tick } = await simulateJoined(t);
  fake.answers.delete("join");
  for (const name of ["a", "b", "c"]) {
    const joined = outcome(client.channel(name).join());
    conn.error(conn.last("join"), { code: "forbidden" });
    await tick();
    assert.equal(joined.is, "forbidden", name);
  }
});

for (const [request, presence, state] of [
  ["auth", "none", "refused"], ["presence", "count", "refused"], ["presence", "none", "joined"],
  ["typing", "full", "joined"],
]) {
  test(`after an error about ${request}, a channel with presence ${presence} is ${state}`, async (t) => {
    const { room, conns, tick, errors } = simulate(t);
    await room.join({ presence });
    for (const channel of ["unknown", "room"]) conns[0].error(null, { code: "forbidden", channel, request });
    await tick();
    assert.deepEqual([room.state, errors], [state, ["forbidden", "forbidden"]]);
  });
}

test("each join reports how long the client was away, and a move or a new join is no gap", async (t) => {
  const { client, room, conn, conns, tick } = await simulateJoined(t);
  const [lines, away] = [record(room), []];
  room.on("join", ({ awayMs }) => away.push(awayMs));
  conn.socket.terminate();
  await tick(1_000);
  await room.join({ presence: "count" });
  client.connect();
  await tick(2_000);
  conns[2].socket.terminate();
  await tick();
  await room.leave();
  void room.join();
  await tick(5_000);
  assert.deepEqual([away, lines], [[1_000, 0, 0], ["gap away"]]);
});

test("leaving forgets the channel's events, typing members and own typing flag", async (t) => {
  const { fake, room, conn, tick } = await simulateJoined(t);
  const lines = record(room);
  conn.event("m-1", 1);
  conn.send("typing", { channel: "room", memberId: "ben", typing: true });
  room.typing.start();
  await tick();
  await room.leave();
  assert.deepEqual([room.typing.members, room.typing.active], [[], false]);
  fake.typing = ["cleo"];
  await room.join();
  conn.event("m-1", 1);
  await tick();
  assert.deepEqual([lines, room.typing.members], [["message 1", "message 1"], ["cleo"]]);
});

test("typing is sent once for many keystrokes, refreshed, and ends", async (t) => {
  const { room: { typing }, conn, tick, takes } = await simulateJoined(t);
  const sent = () => conn.all("typing").map(({ payload }) => +payload.typing).join("");
  typing.start();
  await tick(1_999);
  typing.start(100);
  await tick(1);
  assert.equal(sent(), "1");
  typing.start();
  assert.equal(sent(), "11");
  await takes(4_000, () => !typing.active);
  typing.stop();
  typing.start(6_000);
  await takes(2_500, () => sent() === "11011");
  await takes(3_500, () => sent() === "110110");
  typing.start(60_000);
  typing.stop();
  typing.start(60_000);
  typing.stop();
  await tick(60_000);
  assert.equal(sent(), "1101101010");
});

test("during a move, typing follows the current connection and skips pending joins", async (t) => {
  const { fake, client, room, conn, conns, tick } = await simulateJoined(t);
  fake.answers.delete("join");
  client.connect();
  await tick();
  room.typing.start();
  conns[1].send("typing", { channel: "room", memberId: "ben", typing: true });
  await tick();
  assert.deepEqual([conn.all("typing").length, conns[1].all("typing"), room.typing.members], [1, [], []]);
  room.typing.stop();
  conns[1].joined(conns[1].last("join"));
  await tick();
  assert.deepEqual(conns[1].all("typing"), []);
});

test("after a sleep, a publish whose answer was lost fails, because gateways have forgotten its key", async (t) => {
  const { fake, room, conn, conns, tick } = await simulateJoined(t);
  fake.answers.delete("publish");
  const published = outcome(room.publish("n", 1));
  const { now } = Date;
  Date.now = () => now() + 3_600_000;
  conn.socket.terminate();
  await tick(2_000);
  Date.now = now;
  assert.deepEqual([room.state, published.is, payloads(conns[1], "publish")], ["joined", "timeout", []]);
});
