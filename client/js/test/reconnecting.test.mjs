// When the client gives up a connection and makes the next one, with a simulated clock.

import assert from "node:assert/strict";
import { test } from "node:test";
import { outcome, simulate, simulateJoined } from "./lib/simulation.mjs";

const FULL = { code: 1013, error: { code: "unavailable", message: "gateway is full", retryAfterMs: 300 } };
const BANNED = { code: 1008, error: { code: "forbidden", message: "banned" } };

/** Gives the client a page. Returns a function that dispatches an event on it. */
function page(t) {
  const target = new EventTarget();
  Object.assign(globalThis, { document: { hidden: false }, addEventListener: target.addEventListener.bind(target) });
  t.after(() => { for (const name of ["document", "addEventListener"]) delete globalThis[name]; });
  return (type, fields) => target.dispatchEvent(Object.assign(new Event(type), fields));
}

test("the status follows each step of a reconnect", async (t) => {
  const { fake, client, conn, tick, errors } = await simulateJoined(t);
  const phases = [];
  client.on("status", ({ phase }) => phases.at(-1) === phase || phases.push(phase));
  fake.answers.delete("ping");
  conn.socket.terminate();
  await tick();
  assert.deepEqual([client.status.retryAt, client.status.gateway], [Date.now() + 1_000, ""]);
  await tick(1_000);
  assert.deepEqual([phases, errors], [["waiting", "connecting", "online"], []]);
  assert.deepEqual([client.status.retryAt, client.status.rttMs, client.status.moving], [0, null, false]);
  await tick(40);
  fake.conns[1].send("pong", fake.conns[1].last("ping").payload);
  await tick();
  assert.equal(client.status.rttMs, 40);
});

test("a disconnected client rests, and returns to its channels when it is used", async (t) => {
  const { client, room, conns, tick } = await simulateJoined(t);
  client.on("reset", () => assert.fail("the member was forgotten"));
  client.disconnect();
  await tick(60_000);
  assert.deepEqual([client.status.phase, conns.length], ["idle", 1]);
  const published = room.publish("chat", "back");
  await tick();
  await published;
  assert.deepEqual([room.state, conns[1].last("publish").payload.payload], ["joined", "back"]);
});

test("the backoff grows until a connection lasts ten seconds", async (t) => {
  const { conns, tick, takes } = await simulateJoined(t);
  for (const [lastsMs, waitMs] of [[0, 1_000], [0, 2_000], [9_999, 4_000], [10_000, 1_000]]) {
    await tick(lastsMs);
    const { length } = conns;
    conns.at(-1).socket.terminate();
    await takes(waitMs, () => conns.length > length);
  }
});

for (const [name, code, options, waits] of [
  ["at most 3 s apart for 15 s after a gateway has stopped", 1001, {}, [1, 2, 3, 3, 3, 3, 4, 8]],
  ["at most 3 s apart for 15 s after a drain", 1012, {}, [1, 2, 3, 3, 3, 3, 4, 8]],
  ["less and less often after another close", 1011, {}, [1, 2, 4, 8, 16]],
  ["as its own backoff says, also after a gateway has stopped", 1001, { backoff: { firstMs: 2_000 } }, [2, 4, 8]],
]) {
  test(`the client retries ${name}`, async (t) => {
    const { fake, conn, conns, takes } = await simulateJoined(t, options);
    fake.refusal = { code: 1013, error: { code: "unavailable", message: "starting", retryAfterMs: 0 } };
    conn.socket.close(code);
    for (const [n, seconds] of waits.entries()) await takes(seconds * 1_000, () => conns.length > n + 1);
  });
}

test("the end of a drain shortens the wait that failed moves have caused", async (t) => {
  const { fake, client, conn, conns, tick } = await simulateJoined(t);
  fake.refusal = FULL;
  conn.send("reconnect", { afterMs: 0 });
  while (client.status.retryAt < Date.now() + 10_000) await tick(500);
  conn.socket.close(1012);
  const { length } = conns;
  await tick(3_000);
  assert.ok(conns.length > length);
});

test("the client waits as long as the gateway asks and reports the reason", async (t) => {
  const { fake, client, room, tick, takes, errors } = simulate(t);
  fake.refusal = FULL;
  const joined = outcome(room.join());
  await tick();
  assert.deepEqual([client.status.phase, client.status.error.message], ["waiting", "gateway is full"]);
  fake.refusal = null;
  await takes(1_300, () => joined.is === "resolved");
  assert.deepEqual([errors, client.status.error], [["unavailable"], null]);
});

test("each attempt waits longer for a welcome, up to ten seconds", async (t) => {
  const { fake, client, conns, takes } = simulate(t, { backoff: { maxMs: 100 } });
  for (const type of ["welcome", "close"]) fake.answers.delete(type);
  client.connect();
  for (const [n, ms] of [2_500, 5_000, 10_000, 10_000].entries()) {
    await takes(ms, () => conns[n].closed);
    await takes(100, () => conns[n + 1]);
  }
  conns[3].welcome(); // too late
  await takes(10_000, () => conns[4].closed);
  assert.deepEqual(conns[3].frames, []);
});

test("the client drops a connection ten seconds after an unanswered ping", async (t) => {
  const { fake, room, conn, tick, takes } = await simulateJoined(t);
  for (const type of ["ping", "close"]) fake.answers.delete(type);
  await takes(25_000, () => conn.all("ping").length === 2);
  conn.event("m-1", "any frame counts as an answer");
  await tick(25_000);
  await takes(10_000, () => conn.closed);
  assert.equal(room.state, "joining");
});

for (const [heartbeatMs, ms] of [[1, 200], [3_000, 3_000], [undefined, 25_000]]) {
  test(`a heartbeat of ${heartbeatMs} ms causes a ping every ${ms} ms`, async (t) => {
    const { fake, client, conns, takes } = simulate(t);
    fake.heartbeatMs = heartbeatMs;
    client.connect();
    for (const n of [2, 3]) await takes(ms, () => conns[0].all("ping").length === n);
  });
}

test("the client reports close codes for its own mistakes, and reconnects", async (t) => {
  const { client, conns, tick } = await simulateJoined(t);
  const reported = [];
  client.on("error", ({ closeCode, message }) => reported.push([closeCode, message]));
  for (const [code, reason] of [[1001, "bye"], [1009, "too large"], [4008]]) {
    conns.at(-1).socket.close(code, reason);
    await tick(5_000);
  }
  assert.deepEqual(reported, [[1009, "too large"], [4008, "close code 4008"]]);
  assert.equal(client.status.phase, "online");
});

test("a failed client reports its error until it connects again", async (t) => {
  const { client, conn, conns, tick, timers } = await simulateJoined(t, { getToken: () => "a.b.c" });
  conn.socket.close(1008, "banned");
  await tick();
  await assert.rejects(client.unread(["room"]), { message: "banned" });
  assert.deepEqual([client.status.phase, conns.length, timers.size], ["failed", 1, 0]);
  client.connect();
  assert.deepEqual([client.status.phase, client.status.error, client.status.moving], ["connecting", null, false]);
});

test("a move waits for the gateway's delay, and keeps the old connection for the overlap", async (t) => {
  const { client, conns, tick, takes, errors } = await simulateJoined(t);
  for (const [n, overlapMs] of [200, undefined].entries()) {
    await tick(10_000);
    conns[n].send("reconnect", { afterMs: 150, overlapMs });
    await takes(150, () => client.status.connId === conns[n + 1]?.id);
    await client.channel(`new-${n}`).join();
    assert.equal(conns[n].all("join").length, n + 1, "the old connection joins no more channels");
    await takes(overlapMs ?? 1_000, () => conns[n].closed);
  }
  await tick(60_000);
  assert.deepEqual([conns.length, client.status.retryAt, errors], [3, 0, []]);
});

test("requests to move during a move, a wait or the overlap cause no more connections", async (t) => {
  const { fake, client, conn, conns, tick, takes } = await simulateJoined(t);
  const askToMove = () => conn.send("reconnect", { afterMs: 1 });
  fake.answers.delete("join");
  askToMove();
  await tick(500);
  askToMove();
  await tick(1);
  assert.equal(client.status.retryAt, Date.now() + 500);
  await takes(500, () => conns[1]);
  askToMove();
  await tick(1);
  assert.equal(client.status.retryAt, 0);
  conns[1].joined(conns[1].last("join"));
  askToMove();
  await tick(60_000);
  assert.equal(conns.length, 2);
});

test("the client moves again if the new gateway asks for it during the move", async (t) => {
  const { fake, client, conns, tick, takes } = await simulateJoined(t);
  fake.answers.delete("join");
  client.connect();
  await tick();
  conns[1].send("reconnect", { afterMs: 1 });
  await tick(5_000);
  conns[1].joined(conns[1].last("join"));
  await takes(1_000, () => conns[2]);
});

test("a client without channels moves as soon as it is welcomed", async (t) => {
  const { client, room, conns, tick } = await simulateJoined(t);
  await room.leave();
  client.connect();
  await tick();
  assert.equal(client.status.connId, conns[1].id);
});

test("leaving the only channel that delays a move completes it", async (t) => {
  const { fake, client, room, conns, tick } = await simulateJoined(t);
  fake.answers.delete("join");
  client.connect();
  await tick();
  await room.leave();
  assert.equal(client.status.connId, conns[1].id);
});

test("a late refusal on the old connection does not end a channel", async (t) => {
  const { fake, client, conn, tick, errors } = await simulateJoined(t);
  fake.answers.delete("join");
  const joined = client.channel("other").join();
  fake.answers.add("join");
  client.connect();
  await joined;
  conn.error(conn.last("join"), { code: "too_many_channels" });
  await tick();
  assert.deepEqual([client.channel("other").state, errors], ["joined", []]);
});

test("the option after only applies to the first connection", async (t) => {
  const { client, room, conns, tick } = simulate(t);
  await room.join({ after: "o-1" });
  client.connect();
  await tick();
  assert.deepEqual(conns.map((conn) => conn.last("join").payload.after), ["o-1", undefined]);
});

test("a move that is refused permanently keeps the old connection", async (t) => {
  const { fake, client, conn, conns, tick, errors } = await simulateJoined(t);
  fake.refusal = BANNED;
  client.connect();
  await tick(60_000);
  const { connId, moving, error } = client.status;
  assert.deepEqual([connId, moving, error, errors, conns.length], [conn.id, false, null, ["forbidden"], 2]);
});

for (const code of [1006, 1008]) {
  test(`a new connection without a welcome continues if the old one ends with ${code}`, async (t) => {
    const { fake, client, room, conn, conns, tick } = await simulateJoined(t);
    fake.answers.delete("welcome");
    client.connect();
    await tick();
    conn.socket.close(code);
    await tick();
    assert.deepEqual([client.status.phase, client.status.retryAt], ["connecting", 0]);
    await Promise.race([client.channel("other").join(), tick()]);
    conns[1].welcome();
    await tick();
    assert.deepEqual([room.state, conns[1].all("join").length], ["joined", 2]);
  });
}

test("a connection that ends while a move is waiting does not change the wait", async (t) => {
  const { client, conn, conns, tick, takes } = await simulateJoined(t);
  conn.send("reconnect", { afterMs: 1 });
  await tick(1);
  conn.socket.terminate();
  await tick();
  assert.equal(client.status.phase, "waiting");
  await takes(1_000, () => conns[1]);
  await tick(60_000);
  assert.equal(conns.length, 2);
});

test("close() waits a second for the gateway, ignores it afterwards, and leaves no timers", async (t) => {
  const { fake, client, conn, tick, takes, timers, errors } = await simulateJoined(t);
  for (const type of ["leave", "close"]) fake.answers.delete(type);
  const closed = outcome(client.close());
  assert.equal(client.status.phase, "closed");
  await takes(1_000, () => closed.is && conn.closed);
  assert.equal(client.status.connId, "");
  conn.error(null, { code: "bad_request" });
  await takes(3_000, () => timers.size === 0);
  await tick(60_000);
  assert.deepEqual([errors, fake.conns.length], [[], 1]);
});

test("close() ends a wait, and ignores a late welcome", async (t) => {
  const { fake, client, conn, conns, tick } = await simulateJoined(t, { backoff: { firstMs: 5_000 } });
  conn.socket.terminate();
  await tick();
  await client.close();
  await tick(60_000);
  assert.equal(conns.length, 1);
  for (const type of ["welcome", "close"]) fake.answers.delete(type);
  client.connect();
  await tick();
  await client.close();
  conns[1].welcome();
  await tick();
  assert.equal(client.status.connId, "");
});

test("a join during close() keeps the client connected", async (t) => {
  const { client, room, tick } = await simulateJoined(t);
  await Promise.all([client.close(), room.join()]);
  await tick(60_000);
  assert.deepEqual([client.status.phase, room.state], ["online", "joined"]);
});

test("a page that becomes visible replaces a dead connection after three seconds", async (t) => {
  const dispatch = page(t);
  const { fake, conn, conns, tick, takes } = await simulateJoined(t);
  dispatch("visibilitychange");
  await tick(5_000);
  assert.deepEqual([conn.closed, conns.length], [null, 1]);
  fake.answers.delete("ping");
  dispatch("visibilitychange");
  await takes(3_000, () => conn.closed);
});

test("a page that comes back retries at once, but only the network resets the backoff", async (t) => {
  const dispatch = page(t);
  const { fake, client, conn, conns, tick } = await simulateJoined(t);
  fake.refusal = FULL;
  conn.send("reconnect", { afterMs: 1 });
  await tick(1);
  for (const [type, ms] of [["visibilitychange", 2_300], ["offline", 4_300], ["online", 1_300]]) {
    dispatch(type);
    await tick();
    assert.equal(client.status.retryAt, Date.now() + ms, type);
  }
  assert.equal(conns.length, 4);
});

test("a client watches its page once, and only until close()", async (t) => {
  const dispatch = page(t);
  const { client, conns, tick } = await simulateJoined(t);
  client.connect();
  await tick();
  dispatch("online");
  assert.equal(conns[1].all("ping").length, 2);
  await client.close();
  client.connect();
  await tick();
  dispatch("online");
  assert.equal(conns[2].all("ping").length, 2);
});

test("a page that the browser keeps retries no joins and renews no tokens", async (t) => {
  const dispatch = page(t);
  const getToken = () => `e30.${btoa(JSON.stringify({ exp: Date.now() / 1_000 + 600 })).replaceAll("=", "")}.x`;
  const { fake, client, conn, tick, timers } = await simulateJoined(t, { getToken });
  fake.answers.delete("join");
  void client.channel("other").join();
  conn.error(conn.last("join"), { code: "rate_limited" });
  await tick();
  dispatch("pagehide", { persisted: true });
  await tick();
  assert.deepEqual([client.status.phase, timers.size], ["waiting", 0]);
});

test("a refused origin is reported at once, and tried again if the gateway names a time", async (t) => {
  const { fake, client, tick, errors } = await simulate(t);
  fake.refusal = { code: 1008, error: { code: "forbidden", message: "wrong origin", retryAfterMs: 10_000 } };
  client.connect();
  await tick();
  assert.deepEqual([client.status.phase, client.status.error.message, errors.length], ["waiting", "wrong origin", 1]);
  fake.refusal = undefined;
  await tick(11_000);
  assert.equal(client.status.phase, "online");
});

test("full gateways decide how long to wait, however often they refuse", async (t) => {
  const { fake, client, tick } = await simulate(t);
  fake.refusal = { ...FULL, error: { ...FULL.error, retryAfterMs: 7_000 } };
  client.connect();
  await tick();
  for (let attempt = 0; attempt < 8; attempt += 1) {
    assert.equal(client.status.retryAt - Date.now(), 8_000);
    await tick(8_000);
  }
});
