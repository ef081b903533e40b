// Stores a chat with `starling dev` and packs the app's folder, or opens such an archive. It runs in the folder
// client/cli of a release or of today, with the gateway in STARLING.
//
//   dev.mjs write|open ARCHIVE

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { test } from "node:test";
import { constants, zstdCompressSync, zstdDecompressSync } from "node:zlib";

const { Project } = await import(`${process.cwd()}/test/lib.mjs`);
const [command, archive] = process.argv.slice(2);

async function call(app, method, path, body) {
  const headers = { Authorization: `Bearer ${app.env.STARLING_KEY}`, "Content-Type": "application/json" };
  const response = await fetch(`${app.env.STARLING_URL}/v1${path}`, { method, headers, ...(body && { body }) });
  assert.equal(response.status, 200, await response.clone().text());
  return response.json();
}

async function write(app) {
  const dev = await app.dev();
  await call(app, "PUT", "/channels/chat:1/memberships/ann", '{"data": {"title": "Launch"}}');
  await call(app, "POST", "/channels/chat:1/publish", '{"type": "message", "from": "ben", "payload": {"text": "hi"}}');
  assert.equal(await dev.stop(), 0);
  // The message must not expire, and the database's port may be taken on another machine.
  app.write("cluster.yaml", app.read("cluster.yaml").replaceAll("keep: 8760h", "keep: 876000h"));
  app.write(".starling/database/.env", app.read(".starling/database/.env").replace(/^PORT=.*\n/m, ""));

  const files = execFileSync("tar", ["-c", "."], { cwd: app.folder, maxBuffer: Infinity });
  // PostgreSQL's three databases are nearly identical, which only a large window finds.
  const params = { [constants.ZSTD_c_compressionLevel]: 19, [constants.ZSTD_c_windowLog]: 26 };
  mkdirSync(dirname(archive), { recursive: true });
  writeFileSync(archive, zstdCompressSync(files, { params }));
}

async function open(app) {
  execFileSync("tar", ["-x", "--no-same-owner"], { cwd: app.folder, input: zstdDecompressSync(readFileSync(archive)) });
  const secrets = () => [app.env.STARLING_KEY, app.env.TOKEN_SECRET];
  const before = secrets();
  await app.dev();
  const { entries } = await call(app, "GET", "/members/ann/inbox");
  const rooms = entries.map(({ channel, unread, data, last }) => [channel, unread, data, last.payload]);
  assert.deepEqual(rooms, [["chat:1", 1, { title: "Launch" }, { text: "hi" }]]);
  assert.deepEqual(secrets(), before);
}

await test(`${command} the folder .starling`, (t) => ({ write, open })[command](new Project(t)));
