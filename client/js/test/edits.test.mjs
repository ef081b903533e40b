// Edits and deletions on real gateways.

import assert from "node:assert/strict";
import { after, afterEach, before, test } from "node:test";
import { Starling } from "@starling/client";
import { sse } from "@starling/client/sse";
import { Gateways, sign, withTokens } from "./lib/gateways.mjs";
import { record } from "./lib/suite.mjs";
import { until } from "./lib/until.mjs";

let gateways;
const clients = [];
before(async () => {
  gateways = await Gateways.start(2, ["--set", "history.rules=[{channels: [room-*]}]"], withTokens);
});
after(() => gateways?.stop());
afterEach(() => Promise.all(clients.splice(0).map((client) => client.close())));

/** A WebSocket that proxies block. */
class Blocked extends EventTarget {
  constructor() {
    super();
    queueMicrotask(() => this.dispatchEvent(Object.assign(new Event("close"), { code: 1006, reason: "" })));
  }
  close() {}
}

/** Joins a channel, and records its events and changes. */
async function enter(member, name, options) {
  const getToken = () => sign(member, 3_600, { info: { name: member.toUpperCase() } });
  const client = new Starling(gateways.url, { getToken, backoff: { firstMs: 50, maxMs: 500 }, ...options });
  clients.push(client);
  const channel = client.channel(name);
  const lines = record(channel);
  channel.on("starling:edited", ({ rev, payload, by }) => lines.push(`${by} edited ${rev} ${payload}`));
  channel.on("starling:deleted", ({ type, from, by }) => lines.push(`${by} deleted ${type} of ${from}`));
  await channel.join();
  const changes = () => lines.filter((line) => !/^[+-]/.test(line));
  return { client, channel, changes };
}

test("authors edit and delete their messages, and all members see it", async () => {
  const ada = await enter("ada", "room-1");
  const ben = await enter("ben", "room-1");
  const blocked = await enter("cleo", "room-1", { WebSocket: Blocked, fallback: sse() });
  const { mid } = await ada.channel.publish("message", "helo");
  const { mid: other } = await ada.channel.publish("message", "secret");
  assert.deepEqual(await ada.channel.edit(mid, "hello"), { mid, rev: 1 });
  await assert.rejects(ben.channel.edit(mid, "stolen"), { code: "forbidden", request: "edit" });
  assert.deepEqual(await ada.channel.delete(other), { mid: other });
  await assert.rejects(ada.channel.edit(other, "back"), { code: "not_found" });
  const changes = ["ada edited 1 hello", "ada deleted message of ada"];
  const all = ['message "helo"', 'message "secret"', ...changes];
  for (const [who, want] of [[ada, changes], [ben, all], [blocked, all]]) {
    await until(() => who.changes().length >= want.length, "the changes");
    assert.deepEqual(who.changes(), want);
  }
  const shown = ({ messages }) => messages.map(({ payload, rev, deleted, info }) => [payload, rev, deleted, info?.name]);
  const edited = ["hello", 1, undefined, "ADA"];
  assert.deepEqual(shown(await ben.channel.history()), [edited]);
  assert.deepEqual(shown(await ben.channel.history({ deleted: true })), [edited, [null, undefined, true, undefined]]);
});

test("reading on one device clears the unread count on the others", async () => {
  const ada = await enter("ada", "room-3");
  const phone = await enter("ben", "room-3");
  const laptop = await enter("ben", "room-4");
  const mids = [];
  for (const n of [1, 2, 3]) mids.push((await ada.channel.publish("message", n)).mid);
  await ada.channel.delete(mids[1]);
  await until(() => phone.changes().length === 4, "the messages");
  assert.deepEqual(await laptop.client.unread(["room-3", "room-4"]), { unread: { "room-3": 2, "room-4": 0 }, read: {} });
  const marked = new Promise((read) => laptop.client.channel("room-3").on("starling:read", read));
  assert.equal((await phone.channel.markRead(mids[2])).mid, mids[2]);
  assert.equal((await marked).mid, mids[2], "also without a join");
  assert.equal((await phone.channel.markRead(mids[0])).mid, mids[2], "positions only move forward");
  assert.deepEqual(
    await laptop.client.unread(["room-3"]), { unread: { "room-3": 0 }, read: { "room-3": mids[2] } },
  );
});

test("signals reach the others, but not the history", async () => {
  const ada = await enter("ada", "room-5");
  const ben = await enter("ben", "room-5");
  const events = [];
  ben.channel.on("*", (payload, { signal }) => events.push([payload, signal]));
  await until(async () => {
    // On a busy machine, the gateways may just have lost their connection, and signals with it.
    await ada.channel.publish("cursor", [1, 2], { store: false, latest: "cursor" });
    return events.length > 0;
  }, "the signal");
  assert.deepEqual(events[0], [[1, 2], true]);
  await ada.channel.publish("message", "hello");
  await until(() => events.some(([payload, signal]) => payload === "hello" && !signal), "the message");
  assert.deepEqual((await ben.channel.history()).messages.map(({ payload }) => payload), ["hello"]);
});

test("after a crash of its gateway, a client gets the changes that it has missed", async () => {
  const ada = await enter("ada", "room-2");
  const ben = await enter("ben", "room-2");
  while (ben.client.status.gateway === ada.client.status.gateway) {
    const { connId } = ben.client.status;
    ben.client.connect();
    await until(() => ben.client.status.connId !== connId && !ben.client.status.moving, "move");
  }
  const { mid } = await ada.channel.publish("message", 1);
  const { mid: other } = await ada.channel.publish("message", 2);
  await until(() => ben.changes().length === 2, "the messages");
  await gateways.end(gateways.named(ben.client.status.gateway), "SIGKILL");
  const changed = [ada.channel.edit(mid, 3), ada.channel.delete(other)];
  await until(() => ben.changes().length >= 4, "the changes");
  await Promise.all(changed);
  assert.deepEqual(ben.changes(), ["message 1", "message 2", "ada edited 1 3", "ada deleted message of ada"]);
});
