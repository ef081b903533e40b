// The handlers of docs/backends.md, as printed there, in each framework.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { createHmac } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { runInThisContext } from "node:vm";
import { checkHandler } from "@starling/client/backend";
import express from "express";
import fastify from "fastify";
import { Hono } from "hono";
import { freePorts } from "../../client/js/test/lib/gateways.mjs";
import { until } from "../../client/js/test/lib/until.mjs";

const KEY = Buffer.alloc(32, "w");
const SECRET = `whsec_${KEY.toString("base64")}`;
const ANSWERS = { message: ({ payload }) => payload.startsWith("é") };
const checks = checkHandler(SECRET, ANSWERS);
const page = readFileSync(new URL("../../docs/backends.md", import.meta.url), "utf8");
const addRoute = (app, pattern) => runInThisContext(`(app, checks) => { ${pattern.exec(page)[1]}\n}`)(app, checks);

/** Sends a check as gateways do, with a payload over the limits of most parsers, and then a forged one. */
async function answers(send) {
  const body = JSON.stringify({ kind: "message", checks: [{ payload: "é".repeat(1_000_000) }] });
  const time = `${Math.floor(Date.now() / 1_000)}`;
  const signature = createHmac("sha256", KEY).update(`1.${time}.${body}`).digest("base64");
  const headers = {
    "Content-Type": "application/json", "Webhook-Id": "1", "Webhook-Timestamp": time,
    "Webhook-Signature": `v1,${signature}`,
  };
  const response = await send("/starling/checks", { method: "POST", headers, body });
  assert.deepEqual([response.status, await response.json()], [200, { results: [{ accept: true }] }]);
  assert.equal((await send("/starling/checks", { method: "POST", headers, body: "{}" })).status, 401);
}

const at = (port) => (path, init) => fetch(`http://127.0.0.1:${port}${path}`, init);

for (const [name, keep] of [["no parser"], ["rawBody as text", String], ["rawBody as bytes", (bytes) => bytes]]) {
  test(`Express, with ${name}`, async (t) => {
    const app = express();
    if (keep) app.use(express.json({ limit: "9mb", verify: (request, _, bytes) => { request.rawBody = keep(bytes); } }));
    addRoute(app, /^(.*) \/\/ Express/m);
    const server = app.listen(0, "127.0.0.1");
    t.after(() => server.close());
    await once(server, "listening");
    await answers(at(server.address().port));
  });
}

test("Fastify, whose other routes still get JSON", async (t) => {
  const app = fastify().post("/echo", async ({ body }) => body.text);
  addRoute(app, /^\/\/ Fastify\n(.*?)^```/ms);
  t.after(() => app.close());
  await app.listen({ host: "127.0.0.1", port: 0 });
  await answers(at(app.server.address().port));
  assert.equal((await app.inject({ method: "POST", url: "/echo", body: { text: "parsed" } })).body, "parsed");
});

test("Hono", async () => {
  const app = new Hono();
  addRoute(app, /^\| Hono \| `(.*)` \|$/m);
  await answers(app.request);
});

/** Runs a framework's development server for an app with the printed route. command gets the port. */
async function serves(t, framework, files, command) {
  const [, path, route] = new RegExp(`^\\| ${framework}, in \`(.*)\` \\| \`(.*)\` \\|$`, "m").exec(page);
  const app = mkdtempSync(join(import.meta.dirname, "app-"));
  const code = `import { checkHandler } from "@starling/client/backend";
    const checks = checkHandler("${SECRET}", { message: ${ANSWERS.message} });
    ${route}`;
  for (const [name, text] of Object.entries({ ...files, "package.json": '{"type":"module"}', [path]: code })) {
    mkdirSync(dirname(join(app, name)), { recursive: true });
    writeFileSync(join(app, name), text);
  }
  const [port] = await freePorts(1);
  const [program, ...args] = command(port).split(" ");
  const env = { ...process.env, NEXT_TELEMETRY_DISABLED: "1" };
  const server = spawn(join(import.meta.dirname, "node_modules/.bin", program), args, {
    cwd: app, env, stdio: ["ignore", "ignore", "inherit"],
  });
  const ended = once(server, "exit");
  t.after(async () => {
    server.kill();
    await ended;
    rmSync(app, { recursive: true, force: true, maxRetries: 5 });
  });
  await until(() => at(port)("/starling/checks").catch(() => false), framework, 300_000);
  await answers(at(port));
}

test("Next.js", (t) => serves(t, "Next.js", {}, (port) => `next dev --hostname 127.0.0.1 --port ${port}`));

test("SvelteKit", (t) => serves(t, "SvelteKit", {
  "vite.config.js": 'import { sveltekit } from "@sveltejs/kit/vite"; export default { plugins: [sveltekit()] };',
  "src/app.html": "%sveltekit.head%<div>%sveltekit.body%</div>",
}, (port) => `vite dev --host 127.0.0.1 --port ${port}`));
