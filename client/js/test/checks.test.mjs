// The client on a real gateway that asks a backend about joins and messages.

import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { Starling } from "@starling/client";
import { checkHandler } from "@starling/client/backend";
import { MessageList } from "@starling/client/messages";
import { Gateways, sign, withTokens } from "./lib/gateways.mjs";
import { until } from "./lib/until.mjs";

const SECRET = `whsec_${Buffer.alloc(32, 1).toString("base64")}`;
/** The members whose next join, and the payloads whose next check, the backend can't answer. */
const failing = new Set(["ada", 7]);
const answer = (key, result) => {
  if (failing.delete(key)) throw new Error("the backend is busy");
  return result;
};
const backend = createServer(checkHandler(SECRET, {
  access: ({ member }) => answer(member, ["join", "publish", "presence", "history"]),
  message: ({ payload }) => answer(payload, payload !== "darn" || { accept: false, reason: "Be nice" }),
}, { onError: () => {} }).node);

let gateways;
before(async () => {
  await once(backend.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${backend.address().port}`;
  gateways = await Gateways.start(1, [
    "--set", "history.rules=[{channels: ['*'], messages: 1000}]",
    "--set", "auth.rules=[{channels: ['*'], allow: [join, publish, presence, history], to: {type: Backend}}]",
    "--set", `checks={url: '${url}', secretRef: {name: checks, key: key}, allowPrivateNetworks: true, messages: ['*']}`,
  ], (dir) => {
    mkdirSync(join(dir, "checks"));
    writeFileSync(join(dir, "checks", "key"), SECRET);
    return withTokens(dir);
  });
});
after(async () => {
  await gateways?.stop();
  backend.close().closeAllConnections();
});

test("failed checks of a join and a message lose and reorder nothing, and a refusal shows its reason", async (t) => {
  const [ada, ben] = ["ada", "ben"].map((member) => {
    const client = new Starling(gateways.url, { token: sign(member, 3_600) });
    client.on("error", ({ code }) => assert.equal(code, "unavailable"));
    t.after(() => client.close());
    return client.channel("room");
  });
  const received = [];
  ben.on("message", (payload) => received.push(payload));
  await ben.join();
  const list = new MessageList(ada);
  t.after(() => list.close());
  void ada.join();
  const numbers = Array.from({ length: 50 }, (_, n) => n);
  for (const payload of ["darn", ...numbers]) list.send("message", payload);
  await until(() => received.length >= numbers.length && list.items.every(({ status }) => status !== "sending"), "all");
  assert.deepEqual([received, failing.size], [numbers, 0]);
  assert.deepEqual(list.items.map(({ payload }) => payload), [...numbers, "darn"]);
  const { status, error } = list.items.at(-1);
  assert.deepEqual([status, error.code, error.message], ["failed", "rejected", "Be nice"]);
});
