// Clients on three real gateways, with moves, crashes and drains.

import assert from "node:assert/strict";
import { after, afterEach, before, test } from "node:test";
import { Starling } from "@starling/client";
import { Gateways, KEY, withKey } from "./lib/gateways.mjs";
import { record } from "./lib/suite.mjs";
import { until } from "./lib/until.mjs";

let gateways;
const clients = [];
let channels = 0;

before(async () => {
  const flags = process.env.STARLING_FLAGS?.split(" ") ?? [];
  gateways = await Gateways.start(3, ["--set", "history.rules=[{channels: [stored-*]}]", ...flags], withKey);
});
after(() => gateways?.stop());
afterEach(() => Promise.all(clients.splice(0).map((client) => client.close())));

async function enter(member, name, options) {
  const client = new Starling(gateways.url, { member, backoff: { firstMs: 200, maxMs: 1_000 } });
  clients.push(client);
  const channel = client.channel(name);
  const lines = record(channel);
  await channel.join(options);
  return { client, channel, lines };
}

/** Moves the client until it is on an accepted gateway. */
async function moveUntil({ client }, pleases) {
  while (!pleases(client.status.gateway)) {
    const { connId } = client.status;
    client.connect();
    await until(
      () => client.status.connId !== connId && client.status.phase === "online" && !client.status.moving, "move",
    );
  }
}

/** Ada and Ben, on two gateways, in the same channel. */
async function pair(prefix = "room") {
  const name = `${prefix}-${channels += 1}`;
  const ada = await enter("ada", name);
  const ben = await enter("ben", name);
  await moveUntil(ben, (gateway) => gateway !== ada.client.status.gateway);
  for (const { channel } of [ada, ben]) await until(() => channel.presence.size === 2, "both");
  return { ada, ben };
}

const numbers = (lines) => lines.filter((line) => line.startsWith("n ")).map((line) => Number(line.slice(2)));
const comings = (lines) => lines.filter((line) => /^[+-]/.test(line));
const range = (n) => Array.from({ length: n }, (_, i) => i);

test("the newest data of a member reaches all gateways", async () => {
  const { ada, ben } = await pair();
  const shown = (data) => until(
    () => [ada, ben].every(({ channel }) => JSON.stringify(channel.presence.data.get("ada")) === JSON.stringify(data)),
    JSON.stringify(data),
  );
  await ada.channel.update({ name: "Ada" });
  await shown({ name: "Ada" });
  const phone = await enter("ada", ada.channel.name, { data: "phone" });
  await shown("phone");
  await phone.client.close();
  await ada.channel.update(null);
  await shown(undefined);
  assert.deepEqual(comings(ben.lines), []);
});

test("events, presence and typing reach other gateways", async () => {
  const { ada, ben } = await pair();
  for (const n of range(20)) void ada.channel.publish("n", n);
  await until(() => numbers(ben.lines).length === 20, "events");
  assert.deepEqual(numbers(ben.lines), range(20), "each arrives once, in order");
  ben.channel.typing.start();
  await until(() => ada.channel.typing.members.includes("ben"), "typing");
  ben.channel.typing.stop();
  await until(() => ada.channel.typing.members.length === 0, "end of typing");
  await ben.channel.leave();
  await until(() => ada.lines.includes("-ben"), "leave");
  assert.deepEqual([...ada.channel.presence], ["ada"]);
});

test("moves lose and repeat nothing, and are invisible", async () => {
  const { ada, ben } = await pair();
  const before = comings(ada.lines).length;
  let n = 0;
  for (let move = 0; move < 6; move += 1) {
    const { connId } = ben.client.status;
    ben.client.connect();
    while (ben.client.status.connId === connId || ben.client.status.moving) {
      await ada.channel.publish("n", n);
      n += 1;
    }
  }
  await until(() => numbers(ben.lines).includes(n - 1), "last event");
  assert.deepEqual(numbers(ben.lines).sort((a, b) => a - b), range(n));
  assert.deepEqual([comings(ada.lines).length - before, comings(ben.lines)], [0, []]);
});

test("the client of a killed gateway reconnects before anyone sees it leave", async () => {
  const { ada, ben } = await pair();
  const before = comings(ada.lines).length;
  const victim = gateways.named(ben.client.status.gateway);
  await gateways.end(victim, "SIGKILL");
  const published = ben.channel.publish("n", 7);
  await published;
  await until(() => ben.channel.state === "joined" && ben.client.status.gateway !== victim.name, "another gateway");
  await until(() => numbers(ada.lines).length === 1, "event");
  assert.deepEqual(numbers(ada.lines), [7], "events published in the meantime arrive once");
  assert.ok(ben.lines.includes("gap away"), "the gap is reported");
  assert.deepEqual([comings(ada.lines).length - before, comings(ben.lines)], [0, []]);
  gateways.run(victim);
  await gateways.ready(victim);
});

test("with history, the client of a killed gateway misses nothing", async () => {
  const { ada, ben } = await pair("stored");
  const victim = gateways.named(ben.client.status.gateway);
  const ended = gateways.end(victim, "SIGKILL");
  let n = 0;
  const publish = async () => { await ada.channel.publish("n", n++); };
  // Ben may be back before a publish is answered.
  let isBack = false;
  ben.channel.on("join", () => { isBack = true; });
  while (!isBack) await publish();
  await publish();
  await until(() => numbers(ben.lines).includes(n - 1), "last event");
  assert.deepEqual(ben.lines.filter((line) => !/^[+-]/.test(line)), range(n).map((i) => `n ${i}`));
  await ended;
  gateways.run(victim);
  await gateways.ready(victim);
});

test("a client continues after the offset of the HTTP API", async () => {
  const { ada } = await pair("stored");
  const { name } = ada.channel;
  await ada.channel.publish("n", -1);
  const url = new URL(`/v1/channels/${name}/history?limit=0`, gateways.url.replace("ws", "http"));
  const { offset } = await (await fetch(url, { headers: { Authorization: `Bearer ${KEY}` } })).json();
  for (const n of range(20)) await ada.channel.publish("n", n);
  const eva = await enter("eva", name, { after: offset });
  await ada.channel.publish("n", 20);
  await until(() => numbers(eva.lines).includes(20), "last event");
  assert.deepEqual(eva.lines.filter((line) => !/^[+-]/.test(line)), range(21).map((i) => `n ${i}`));
});

test("a drain causes no gap and no duplicate", async () => {
  const { ada, ben } = await pair();
  const before = comings(ada.lines).length;
  const states = [];
  ben.channel.onState((state) => states.push(state));
  const victim = gateways.named(ben.client.status.gateway);
  const ended = gateways.end(victim, "SIGTERM");
  let n = 0;
  const publishes = [];
  while (ben.client.status.gateway === victim.name) {
    await ada.channel.publish("n", n);
    publishes.push(ben.channel.publish("n", n));
    n += 1;
    await new Promise((resume) => setTimeout(resume, 5));
  }
  await Promise.all(publishes);
  await ada.channel.publish("n", n);
  await until(() => numbers(ben.lines).includes(n), "last event");
  await until(() => numbers(ada.lines).length === n, "Ben's events");
  assert.deepEqual(numbers(ben.lines).sort((a, b) => a - b), range(n + 1), "each arrives once");
  assert.deepEqual(numbers(ada.lines).sort((a, b) => a - b), range(n), "each arrives once");
  assert.deepEqual([states, ben.lines.filter((line) => line.startsWith("gap")), comings(ben.lines)], [[], [], []]);
  assert.equal(comings(ada.lines).length, before);
  await ended;
  gateways.run(victim);
  await gateways.ready(victim);
});

test("a member with two clients leaves with the last one", async () => {
  const { ada, ben } = await pair();
  const second = await enter("ben", ada.channel.name);
  await second.client.close();
  await ada.channel.publish("n", 1);
  await until(() => numbers(ben.lines).length === 1, "event");
  assert.ok(!ada.lines.includes("-ben"));
  await ben.client.close();
  await until(() => ada.lines.includes("-ben"), "leave");
});
