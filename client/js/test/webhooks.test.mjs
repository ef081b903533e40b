// The receiver in docs/webhooks.md, with a real gateway.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { Starling } from "@starling/client";
import { Gateways, freePorts } from "./lib/gateways.mjs";
import { until } from "./lib/until.mjs";

const page = readFileSync(new URL("../../../docs/webhooks.md", import.meta.url), "utf8");
const receiver = /^```js receiver\n(.*?)^```/ms.exec(page)[1];
const secret = `whsec_${randomBytes(32).toString("base64")}`;

test("the receiver accepts signed events only", async () => {
  const [port] = await freePorts(1);
  const url = `http://127.0.0.1:${port}`;
  const program = spawn(process.execPath, ["--input-type=module", "--eval", receiver], {
    env: { ...process.env, PORT: port, WEBHOOK_SECRET: secret }, stdio: ["ignore", "pipe", "inherit"],
  });
  after(() => program.kill());
  let output = "";
  program.stdout.on("data", (data) => { output += data; });

  const gateways = await Gateways.start(1, [], (dir) => {
    mkdirSync(join(dir, "hooks"));
    // The key is being replaced, so requests have two signatures.
    writeFileSync(join(dir, "hooks", "secret"), `whsec_${randomBytes(32).toString("base64")}\n${secret}\n`);
    const webhook = `{url: "${url}", secretRef: {name: hooks, key: secret}, events: [member_added], allowPrivateNetworks: true}`;
    return ["--anonymous", "--secrets", dir, "--set", `webhooks=[${webhook}]`];
  });
  after(() => gateways.stop());
  const client = new Starling(gateways.url, { member: "ann" });
  after(() => client.close());
  await client.channel("order:42").join();
  await until(() => output === "member_added order:42 ann\n", "the event");

  const time = Math.floor(Date.now() / 1000);
  for (const headers of [{}, { "webhook-id": "x", "webhook-timestamp": time, "webhook-signature": `v1,${"A".repeat(43)}=` }]) {
    const { status } = await fetch(url, { method: "POST", headers, body: `{"events": []}` });
    assert.equal(status, 401);
  }
});
