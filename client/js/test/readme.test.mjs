// The first program in the README.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { suite } from "./lib/suite.mjs";
import { until } from "./lib/until.mjs";

const it = suite();
const URL_IN_README = "ws://127.0.0.1:8080/ws";
const FILE_IN_README = "./gateway/ops/demo/assets/starling.js";

test("it greets the channel and prints the answer", async (t) => {
  const text = readFileSync(new URL("../README.md", import.meta.url), "utf8");
  const program = text.match(/```js\n(.*?)```/s)[1];
  assert.ok(program.includes(URL_IN_README) && program.includes(FILE_IN_README));
  const dir = mkdtempSync(join(tmpdir(), "starling-readme-"));
  t.after(() => rmSync(dir, { recursive: true, force: true }));
  const built = new URL("../dist/starling.min.js", import.meta.url).href;
  const file = join(dir, "hello.mjs");
  writeFileSync(file, program.replace(URL_IN_README, it.fake.url).replace(FILE_IN_README, built));

  const node = spawn(process.execPath, [file]);
  t.after(() => node.kill());
  let output = "";
  for (const stream of [node.stdout, node.stderr]) stream.on("data", (data) => { output += data; });
  // On a busy machine, it may connect again.
  const conn = await until(() => it.fake.conns.find((c) => c.all("publish").length > 0), "the greeting");
  const { payload } = await conn.received("publish");
  assert.deepEqual([payload.channel, payload.type, payload.payload], ["lobby", "message", { text: "Hello from Node!" }]);
  conn.event("m-1", { text: "hi" }, { type: "message", channel: "lobby" });
  await until(() => output.includes("ben: hi\n"), "the answer");
  assert.match(output, /^here now: node\n/);
});
