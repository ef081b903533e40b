// Renewing tokens on a real gateway.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { Starling } from "@starling/client";
import { Gateways, KEY, sign, withTokens } from "./lib/gateways.mjs";
import { until } from "./lib/until.mjs";

let gateways;
before(async () => { gateways = await Gateways.start(1, [], withTokens); });
after(() => gateways?.stop());

test("the token is renewed on the same connection", async () => {
  const reasons = [];
  const client = new Starling(gateways.url, {
    WebSocket,
    getToken: async ({ reason }) => {
      reasons.push(reason);
      return sign("ada", 10);
    },
  });
  const channel = client.channel("room");
  await channel.join();
  const { connId, memberId } = client.status;
  assert.equal(memberId, "ada");
  await until(() => reasons.length >= 3, "two renewals, longer than one token lasts");
  await channel.publish("n", 1);
  assert.equal(client.status.connId, connId, "the same connection");
  assert.deepEqual(new Set(reasons), new Set(["connect", "expiring"]));
  const metrics = await (await fetch(`http://127.0.0.1:${gateways.list[0].admin}/metrics`)).text();
  assert.match(metrics, /starling_credentials_renewed_total [1-9]/);
  assert.match(metrics, /starling_connections_expired_total 0/);
  await client.close();
});

test("a member joins a new room without reconnecting, and leaves it when it loses the permission", async () => {
  const channels = ["old"];
  const client = new Starling(gateways.url, { getToken: () => sign("ben", 3_600, { channels }) });
  client.on("error", () => {});
  await client.channel("old").join();
  const { connId } = client.status;
  const room = client.channel("new");
  await assert.rejects(room.join(), { code: "forbidden" });
  channels.push("new");
  await room.join();
  await room.publish("n", 1);
  channels.pop();
  await assert.rejects(client.channel("other").join(), { code: "forbidden" });
  await until(() => room.state === "refused", "the end of the channel");
  assert.equal(client.channel("old").state, "joined");
  assert.equal(client.status.connId, connId, "the same connection");
  await client.close();
});

test("after a renewal by the backend, a member has its new permissions at once", async () => {
  const allowed = { old: ["join", "publish"], room: ["join", "publish"] };
  const reasons = [];
  const client = new Starling(gateways.url, {
    WebSocket,
    getToken: ({ reason }) => {
      reasons.push(reason);
      return sign("cleo", 3_600, { channels: allowed });
    },
  });
  client.on("error", () => {});
  const [old, room] = [client.channel("old"), client.channel("room")];
  await Promise.all([old, room].map((channel) => channel.join({ presence: "none" })));
  const { connId } = client.status;
  delete allowed.old;
  const url = new URL("/v1/members/cleo/renew", gateways.url.replace("ws", "http"));
  const response = await fetch(url, { method: "POST", headers: { Authorization: `Bearer ${KEY}` } });
  assert.deepEqual(await response.json(), { connections: 1 });
  await until(() => old.state === "refused", "the end of the channel");
  await room.publish("n", 1);
  assert.deepEqual(reasons, ["connect", "requested"]);
  assert.equal(client.status.connId, connId, "the same connection");
  await client.close();
});

test("a member that the backend removes from a channel does not join it again", async () => {
  const client = new Starling(gateways.url, { getToken: () => sign("dora", 3_600) });
  client.on("error", () => {});
  const [left, kept] = [client.channel("left"), client.channel("kept")];
  await Promise.all([left.join(), kept.join()]);
  const url = new URL("/v1/channels/left/members/dora/remove", gateways.url.replace("ws", "http"));
  const response = await fetch(url, { method: "POST", headers: { Authorization: `Bearer ${KEY}` } });
  assert.deepEqual(await response.json(), { removed: 1 });
  await until(() => left.state === "refused", "the removal");
  assert.equal(left.error.code, "forbidden");
  client.connect();
  await until(() => !client.status.moving, "a move");
  await kept.publish("n", 1);
  assert.deepEqual([left.state, kept.state], ["refused", "joined"]);
  await client.close();
});
