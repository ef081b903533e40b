// Publishing faster than a real gateway's rate limit.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { Starling } from "@starling/client";
import { Gateways } from "./lib/gateways.mjs";
import { record } from "./lib/suite.mjs";
import { until } from "./lib/until.mjs";

let gateways;

before(async () => {
  // The gateway disconnects clients that send all queued publishes again after each refusal.
  gateways = await Gateways.start(
    1, ["--set", "rateLimits.perConnection={messagesPerSecond: 40, messageBurst: 5, earlyRetries: 100}"],
  );
});
after(() => gateways?.stop());

test("publishes above the rate limit are delayed, on the same connection", async () => {
  const [ada, ben] = ["ada", "ben"].map((member) => new Starling(gateways.url, { member }));
  const lines = record(ben.channel("room"));
  await Promise.all([ada, ben].map((client) => client.channel("room").join()));
  const { connId } = ada.status;
  await Promise.all(Array.from({ length: 80 }, (_, n) => ada.channel("room").publish("n", n)));
  const numbers = () => lines.filter((line) => line.startsWith("n ")).map((line) => Number(line.slice(2)));
  await until(() => numbers().length === 80, "all");
  assert.deepEqual(numbers(), Array.from({ length: 80 }, (_, n) => n), "each arrives once, in order");
  assert.equal(ada.status.connId, connId);
  const metrics = await (await fetch(`http://127.0.0.1:${gateways.list[0].admin}/metrics`)).text();
  assert.match(metrics, /starling_limit_hits_total\{limit="rateLimits\.perConnection\.messagesPerSecond"\} \d+/);
  await Promise.all([ada.close(), ben.close()]);
});
