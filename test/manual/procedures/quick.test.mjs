// The manual's procedures that need no rollout, as printed, under traffic.

import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { describe, test } from "node:test";
import { signToken } from "@starling/client/backend";
import { root } from "../pages.mjs";
import { run } from "../run.mjs";
import { beginMove, endMove, move } from "./move.mjs";
import { eventually, Site, skip, steps } from "./site.mjs";
import { ROOM } from "./traffic.mjs";

const AsyncFunction = (async () => {}).constructor;
const FORBIDDEN = { code: "forbidden" };

describe("the steps to", { skip, concurrency: 3 }, () => {
  test("move the database lose nothing, although gateways switch at different times", async (t) => {
    const site = await Site.start(t);
    await move(site);
  });

  test("give up a move lose nothing", async (t) => {
    const site = await Site.start(t);
    const { allow } = await beginMove(site);
    await site.traffic.rounds();
    await site.sh(allow.replace("$NEW", "$OLD"));
    await endMove(site);
  });

  test("change the database's password fail no request", async (t) => {
    const site = await Site.start(t);
    const [change, alter] = steps("database.md", "Change the URL");
    await site.sh(change.replace("HOST:5432/DATABASE", site.database.url.split("@")[1]));
    const complains = async (gateway) => /password authentication failed/.test(JSON.stringify(await site.status(gateway)));
    await site.spread(complains);
    await site.sh(alter);
    await site.spread(async (gateway) => !await complains(gateway));
    await site.traffic.verify();
  });

  test("rotate the API key fail no request of a backend in Node or Python that reads the Secret", async (t) => {
    const site = await Site.start(t);
    const [begin, , add, swap, remove] = steps("keys.md", "Other keys");
    const status = (gateway, key) => site.backend(gateway, { key }).channels().then(() => 200, (error) => error.status);
    const python = "import os, starling_backend as s; s.Backend(os.environ['URL'], os.environ['STARLING_KEY']).channels()";
    async function restartBackend() {
      site.restartBackend();
      await site.traffic.rounds();
      for (const { url } of process.env.PYTHON ? site.gateways.list : []) {
        const env = { ...site.secret, URL: url, PYTHONPATH: join(root, "client/python/src") };
        await run(process.env.PYTHON, ["-B", "-c", python], { env });
      }
    }
    const old = site.secret.STARLING_KEY;
    await site.sh(begin + add);
    await restartBackend(); // by chance, before any gateway has the new key
    await site.spread(async (gateway) => await status(gateway, site.env.NEW) === 200);
    await site.sh(swap);
    await restartBackend();
    await site.sh(remove);
    await site.spread(async (gateway) => await status(gateway, old) === 401);
    await restartBackend();
    await site.traffic.verify();
  });

  test("rotate the secret for webhooks and checks fail none of them", async (t) => {
    const site = await Site.start(t);
    const [, begin, add, swap, remove] = steps("keys.md", "Other keys");
    // Only the backend sees signatures, so a second API key shows that the Secret has arrived.
    async function spread(letter) {
      const [first] = site.secret.STARLING_KEY.split("\n");
      await site.sh(`kubectl patch secret chat --patch '{"stringData": {"STARLING_KEY": "${first}\\n${letter.repeat(32)}"}}'`);
      await site.spread((gateway) => site.backend(gateway, { key: letter.repeat(32) }).channels());
    }
    await site.sh(begin + add);
    site.restartBackend();
    await spread("a");
    await site.sh(swap);
    site.restartBackend();
    await site.traffic.rounds();
    await site.sh(remove);
    await spread("b");
    site.restartBackend();
    assert.equal(site.variables.WEBHOOK_SECRET, site.env.NEW);
    const { webhooks } = site.routes;
    await eventually(() => site.routes.webhooks > webhooks, "a webhook with the new secret");
    await site.traffic.verify();
  });

  test("copy a person's data and delete them cover hidden rooms, and those that they have left", async (t) => {
    const site = await Site.start(t);
    const backend = site.backend();
    const [tickets, rooms] = [["chat:ticket:7", "chat:ticket:8"], [ROOM, "chat:a/b c", "chat:ticket:7"]];
    const token = await signToken(site.secret.TOKEN_SECRET, { sub: "cleo", info: { name: "Her name" } });
    const cleo = site.connect("cleo", undefined, () => token);
    const files = [];
    for (const channel of rooms) {
      await backend.setMembership(channel, "cleo", { data: { title: "Her title" } });
      files.push(await backend.upload(channel, Buffer.from(`Her file in ${channel}`), { name: "Her file", from: "cleo" }));
      await cleo.channel(channel).join();
      await cleo.channel(channel).publish("note", { text: "Her text \0", files: files.slice(-1) });
    }
    for (const payload of ["Her text", { files: 1 }, { files: [1] }]) await backend.publish(ROOM, { type: "note", from: "cleo", payload });
    for (const channel of tickets) { // She is no longer a member of the second.
      await backend.addMembership(channel, "ann");
      await backend.setRoom(channel, { title: "Her ticket" });
      await backend.publish(channel, { type: "note", from: "ann", payload: "Her answer" });
    }
    for (const channel of rooms.slice(1)) await cleo.channel(channel).updateMembership({ hidden: true });
    assert.deepEqual((await backend.inbox("cleo")).entries.map(({ channel }) => channel), [ROOM]);

    Object.assign(site.env, site.secret, { STARLING_URL: site.gateways.list[0].url });
    assert.match(await site.sh(steps("personal-data.md", "Copy their data").join("")), /^Exported 6 messages, 3 files/m);
    const copy = Object.groupBy(site.read("copy/chat.jsonl").trim().split("\n").map((line) => JSON.parse(line)), ({ kind }) => kind);
    assert.deepEqual(copy.membership.map(({ channel }) => channel), rooms.toSorted());
    assert.deepEqual(copy.message.map(({ channel }) => channel), [...rooms, ROOM, ROOM, ROOM].toSorted());
    assert.equal(readdirSync(site.path("copy/files")).length, 3);
    const withFiles = rooms.map((room) => copy.message.find(({ channel }) => channel === room));
    assert.deepEqual(withFiles.map(({ payload }) => site.read(`copy/${payload.files[0].path}`)), rooms.map((channel) => `Her file in ${channel}`));

    const remove = AsyncFunction("backend", ["Delete a person", "Empty their own rooms"].map((title) => steps("personal-data.md", title)[0]).join(""));
    await remove(backend);
    await remove(backend);
    assert.deepEqual((await backend.member("cleo")).connections, []);
    for (const channel of tickets) assert.deepEqual((await backend.memberships(channel)).memberships, []);
    for (const channel of rooms) await assert.rejects(site.connect("cleo").channel(channel).join(), FORBIDDEN);
    for (const [i, { id }] of files.entries()) await assert.rejects(backend.download(rooms[i], id, { mid: withFiles[i].id.slice("mid:".length) }));
    const dump = await site.sh(`pg_dump --data-only -T 'starling.file*' "${site.database.admin}"`);
    assert.deepEqual(dump.match(/.*(Her |cleo).*/g), null);
    await site.traffic.verify();
  });
});
