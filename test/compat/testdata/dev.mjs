// Stores a chat with the `starling dev` of a release, and opens it with today's. It runs in the
// release's client/cli. The arguments are the release's gateway, and today's command and gateway.

import assert from "node:assert/strict";
import { test } from "node:test";

const { Project } = await import(`${process.cwd()}/test/lib.mjs`);
const [before, command, now] = process.argv.slice(2);

await test("the folder .starling opens whole", async (t) => {
  const app = new Project(t);
  async function call(method, path, body) {
    const headers = { Authorization: `Bearer ${app.env.STARLING_KEY}`, "Content-Type": "application/json" };
    const response = await fetch(`${app.env.STARLING_URL}/v1${path}`, { method, headers, ...(body && { body }) });
    assert.equal(response.status, 200, await response.clone().text());
    return response.json();
  }
  async function stored() {
    const { entries } = await call("GET", "/members/ann/inbox");
    return entries.map(({ channel, unread, data, last }) => [channel, unread, data, last.payload]);
  }
  const secrets = () => [app.env.STARLING_KEY, app.env.TOKEN_SECRET];

  const released = await app.dev([], { STARLING: before });
  await call("PUT", "/channels/chat:1/memberships/ann", '{"data": {"title": "Launch"}}');
  await call("POST", "/channels/chat:1/publish", '{"type": "message", "from": "ben", "payload": {"text": "hi"}}');
  const first = secrets();
  assert.equal(await released.stop(), 0);

  await app.run(command, ["dev", "--port", "0"], { STARLING: now }).prints(/Ctrl-C/);
  assert.deepEqual(await stored(), [["chat:1", 1, { title: "Launch" }, { text: "hi" }]]);
  assert.deepEqual(secrets(), first);
});
