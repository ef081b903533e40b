// Server-sent events from real gateways, without WebSocket.

import assert from "node:assert/strict";
import { after, afterEach, before, test } from "node:test";
import { Starling } from "@starling/client";
import { Backend } from "@starling/client/backend";
import { sse } from "@starling/client/sse";
import { WebSocket } from "ws";
import { Gateways, KEY, sign, withKey, withTokens } from "./lib/gateways.mjs";
import { record } from "./lib/suite.mjs";
import { until } from "./lib/until.mjs";

/** A WebSocket behind a proxy that blocks it. */
class Blocked extends EventTarget {
  readyState = 0;
  constructor() {
    super();
    setTimeout(() => this.dispatchEvent(Object.assign(new Event("close"), { code: 1006, reason: "" })), 1);
  }
  send() {}
  close() {}
}

let gateways;
const clients = [];
before(async () => { gateways = await Gateways.start(3, ["--set", "drain.deregister=0s"], withKey); });
after(() => gateways?.stop());
afterEach(() => Promise.all(clients.splice(0).map((client) => client.close())));

function client(options) {
  const made = new Starling(gateways.url, { backoff: { firstMs: 50, maxMs: 500 }, ...options });
  clients.push(made);
  return made;
}
const receiver = (member, options) => client({ member, WebSocket: Blocked, fallback: sse(), ...options });
/** Returns the gateway that has the only connection in a channel. */
async function holder() {
  let found;
  await until(async () => {
    const counts = await Promise.all(gateways.list.map(async ({ admin }) => {
      const metrics = await (await fetch(`http://127.0.0.1:${admin}/metrics`)).text();
      return Number(/^starling_joined_connections (\d+)/m.exec(metrics)[1]);
    }));
    found = gateways.list[counts.indexOf(1)];
    return counts.reduce((a, b) => a + b) === 1;
  }, "one stream");
  return found;
}

const numbers = (lines) => lines.filter((line) => line.startsWith("n ")).map((line) => Number(line.slice(2)));
const range = (n) => Array.from({ length: n }, (_, i) => i);

test("the client receives events, presence and typing, but cannot publish", async () => {
  const ada = receiver("ada");
  const room = ada.channel("room");
  const lines = record(room);
  await room.join();
  const ben = client({ member: "ben", WebSocket });
  await ben.channel("room").join();
  await until(() => room.presence.size === 2, "presence");
  await until(() => ben.channel("room").presence.has("ada"), "being seen");
  await room.update({ name: "Ada" });
  await until(() => ben.channel("room").presence.data.get("ada")?.name === "Ada", "data");
  for (const n of range(20)) void ben.channel("room").publish("n", n);
  await until(() => numbers(lines).length === 20, "events");
  assert.deepEqual(numbers(lines), range(20));
  ben.channel("room").typing.start();
  await until(() => room.typing.members.includes("ben"), "typing");
  await assert.rejects(room.publish("n", 1), { code: "forbidden" });
  assert.equal(ada.status.phase, "online");
});

test("joining and leaving channels loses no events in others", async () => {
  const ada = receiver("cem");
  const first = ada.channel("first");
  const lines = record(first);
  await first.join();
  const ben = client({ member: "ben", WebSocket });
  const [to, second] = [ben.channel("first"), ben.channel("second")];
  await Promise.all([to.join(), second.join()]);
  let n = 0;
  const publish = async () => { await to.publish("n", n); n += 1; };
  const joined = ada.channel("second").join();
  for (const _ of range(30)) await publish();
  await joined;
  await until(() => second.presence.has("cem"), "presence in the second");
  await ada.channel("second").leave();
  for (const _ of range(30)) await publish();
  await until(() => numbers(lines).length === n, "events");
  assert.deepEqual(numbers(lines).sort((a, b) => a - b), range(n), "once each");
});

test("a drain moves the client, and any loss is reported as a gap", async () => {
  const ada = receiver("dan");
  const room = ada.channel("moving");
  const lines = record(room);
  await room.join();
  const { connId } = ada.status;
  const from = await holder();
  const ben = client({ member: "ben", WebSocket });
  const to = ben.channel("moving");
  await to.join();
  const seen = record(to);
  await until(() => to.presence.has("dan"), "presence");
  let n = 0;
  const ended = gateways.end(from, "SIGTERM");
  while (ada.status.connId === connId || ada.status.moving || room.state !== "joined") {
    await to.publish("n", n);
    n += 1;
    await new Promise((later) => setTimeout(later, 2));
  }
  await to.publish("n", n);
  await until(() => numbers(lines).includes(n), "last event");
  const got = numbers(lines).sort((a, b) => a - b);
  assert.equal(new Set(got).size, got.length, "no duplicates");
  // The load balancer still uses the draining gateway, so the old stream may end before the next
  // one has joined.
  const others = lines.filter((line) => !/^n /.test(line));
  const gap = others.some((line) => line.startsWith("gap"));
  assert.ok(got.length === n + 1 || gap, `${got.length} of ${n + 1}: ${others}`);
  assert.ok(!seen.includes("-dan"), "dan does not leave");
  await ended;
});

/** Sends a direct event through any gateway, like a backend. */
async function send(member, payload) {
  const port = gateways.list.find((gateway) => gateway.process).client;
  const res = await fetch(`http://127.0.0.1:${port}/v1/members/${member}/send`, {
    method: "POST",
    headers: { Authorization: `Bearer ${KEY}`, "Content-Type": "application/json" },
    body: JSON.stringify({ type: "n", payload }),
  });
  assert.equal(res.status, 200, await res.clone().text());
  return (await res.json()).connections;
}

test("direct events reach all devices once, over WebSocket and SSE", async () => {
  const devices = [client({ member: "eve", WebSocket }), receiver("eve")];
  const lines = devices.map(({ direct }) => {
    const got = [];
    direct.on("*", (payload, { type }) => got.push(`${type} ${JSON.stringify(payload)}`));
    return got;
  });
  for (const device of devices) device.connect();
  await until(() => devices.every(({ status }) => status.phase === "online"), "both devices");
  let n = 0;
  const next = async () => { assert.ok((await send("eve", n)) >= 2); n += 1; };
  await next();
  assert.ok((await send("eve", null)) >= 2);
  // A new stream replaces the first, and both are open for a while.
  const joining = devices[1].channel("room").join();
  let joined = false;
  void joining.then(() => { joined = true; });
  while (!joined) await next();
  await next();
  for (const [i, got] of lines.entries()) {
    await until(() => numbers(got).includes(n - 1), `the last one on device ${i}`);
    const received = got.filter((line) => line !== "n null").map((line) => Number(line.slice(2)));
    assert.deepEqual(received.sort((a, b) => a - b), range(n), `device ${i}`);
    assert.equal(got.filter((line) => line === "n null").length, 1);
  }
});

test("a null payload does not break a stream that is being replaced", async () => {
  const ada = receiver("fay");
  const first = ada.channel("nulls");
  const lines = record(first);
  await first.join();
  const ben = client({ member: "ben", WebSocket });
  const to = ben.channel("nulls");
  await to.join();
  const { connId } = ada.status;
  let joined = false;
  void ada.channel("more").join().then(() => { joined = true; });
  let n = 0;
  while (!joined) { await to.publish("n", null); n += 1; }
  await until(() => lines.filter((line) => line === "n null").length === n, "all");
  assert.equal(ada.status.connId, connId);
  assert.deepEqual(lines.filter((line) => line.startsWith("gap")), []);
});

test("a forbidden channel refuses no other, at first or after a reconnect", async (t) => {
  const guarded = await Gateways.start(1, [], withTokens);
  t.after(() => guarded.stop());
  let allowed = ["a", "c", "d"];
  const getToken = () => sign("ada", 600, { channels: allowed });
  const ada = new Starling(guarded.url, { getToken, WebSocket: Blocked, fallback: sse(), backoff: { firstMs: 1, maxMs: 1 } });
  clients.push(ada);
  ada.on("error", () => {});
  const rooms = ["a", "b", "c", "d", "e"].map((name) => ada.channel(name));
  const joined = () => rooms.filter(({ state }) => state === "joined").map(({ name }) => name);
  await Promise.allSettled(rooms.map((room) => room.join()));
  assert.deepEqual(joined(), allowed);
  allowed = ["a", "d"];
  await new Backend({ url: `http://127.0.0.1:${guarded.list[0].client}`, key: KEY }).renew("ada");
  await until(() => rooms[2].state === "refused" && rooms.every(({ state }) => state !== "joining"), "the refusal");
  assert.deepEqual(joined(), allowed);
});
