// Import, export, erasing a member and batches of memberships, with a real gateway and a database.

import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { Backend } from "@starling/client/backend";
import { Gateways, KEY, withTokens } from "./lib/gateways.mjs";
import { skip, startPostgres } from "./lib/postgres.mjs";

const AT = Date.parse("2024-03-04T09:30:00Z");
const message = (channel, n, fields) => (
  { kind: "message", channel, id: `m${n}`, at: new Date(AT), from: "ben", payload: { text: `${n}` }, ...fields });

describe("a backend that moves a chat", { skip }, () => {
  let postgres, gateways, backend;
  before(async () => {
    postgres = await startPostgres();
    gateways = await Gateways.start(1, [
      "--set", "storage.postgres.urlSecretRef={name: app, key: url}",
      "--set", 'history.rules=[{channels: ["chat:*"], keep: forever}]',
      "--set", 'auth.rules=[{channels: ["*"], allow: [join, history], to: {type: Membership}}]',
    ], (dir) => {
      mkdirSync(join(dir, "app"));
      writeFileSync(join(dir, "app", "url"), postgres.url);
      return withTokens(dir);
    });
    backend = new Backend({ url: `http://127.0.0.1:${gateways.list[0].client}`, key: KEY, retries: 30 });
    await backend.addMembership("chat:start", "nobody");
  });
  after(async () => {
    await gateways?.stop();
    await postgres?.stop();
  });

  test("imports more than one batch in order, doubles nothing, and exports it again", async () => {
    const [channel, count] = ["chat:long", 2_100];
    async function* lines() {
      yield { kind: "membership", channel, member: "ann", since: new Date(AT), read: `m${count - 3}` };
      yield { kind: "room", channel, data: { title: "Launch" } };
      for (let n = 0; n < count; n++) yield message(channel, n);
      yield message(channel, "wrong", { at: "yesterday" });
    }
    const imported = { rooms: 1, memberships: 1, messages: count };
    assert.deepEqual((await backend.import(lines(), { dryRun: true })).imported, imported);
    assert.deepEqual((await backend.history(channel)).messages, []);

    const first = await backend.import(lines());
    assert.deepEqual([first.imported, first.existing, first.refused.map(({ index }) => index)], [imported, 0, [count + 2]]);
    const early = [{ kind: "membership", channel, member: "ann", read: "later" }, message(channel, 0)];
    assert.deepEqual((await backend.import(early)).unknownReads, [0]);
    const [entry] = (await backend.inbox("ann")).entries;
    assert.deepEqual([entry.unread, entry.last.ts, entry.room], [2, AT, { title: "Launch" }]);
    assert.equal((await backend.import(lines())).existing, count + 2);

    const exported = await Array.fromAsync(backend.export({ channel }));
    const texts = exported.filter(({ kind }) => kind === "message").map(({ payload }) => Number(payload.text));
    assert.deepEqual(texts, [...Array(count).keys()]);
    assert.equal((await backend.import(exported)).existing, count + 2);
  });

  test("keeps requests with long messages within the gateway's limit", async () => {
    const lines = Array.from({ length: 200 }, (_, n) => message("chat:wide", n, { payload: { text: "語".repeat(15_000) } }));
    assert.equal((await backend.import(lines)).imported.messages, 200);
  });

  test("adds memberships in a batch, and erases a member", async () => {
    const channel = "chat:erase";
    await backend.addMembership(channel, "cy");
    const { results } = await backend.addMemberships([{ channel, member: "cy" }, { channel, member: "dan", role: "guest" }]);
    assert.deepEqual(results, [{ added: false }, { added: true }]);
    await backend.import([message(channel, 1, { from: "dan" }), message(channel, 2, { from: "cy" })]);

    assert.deepEqual(await backend.deleteMember("dan"), { deleted: 1 });
    assert.deepEqual(await Array.fromAsync(backend.export({ member: "dan" })), []);
    assert.deepEqual((await backend.memberships(channel)).memberships.map(({ member }) => member), ["cy"]);
  });
});

test("a batch of memberships is repeated until each new role is confirmed", async () => {
  const answers = [[{ added: true, partial: true }, { added: false, partial: true }], [{ added: false }, { added: false }]];
  const fetch = async () => Response.json({ results: answers.shift() });
  const memberships = ["ann", "ben"].map((member) => ({ channel: "chat:9", member, role: "silenced" }));
  const { results } = await new Backend({ url: "http://127.0.0.1", key: KEY, fetch }).addMemberships(memberships);
  assert.deepEqual([results, answers], [[{ added: true }, { added: false }], []]);
});
