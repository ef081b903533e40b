// Roles, moderation and the whole inbox, with real gateways and a database.

import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { Starling } from "@starling/client";
import { Backend, checkHandler } from "@starling/client/backend";
import { Inbox } from "@starling/client/inbox";
import { Memberships } from "@starling/client/memberships";
import { MessageList } from "@starling/client/messages";
import { sse } from "@starling/client/sse";
import { WebSocket } from "ws";
import { Gateways, KEY, sign, withTokens } from "./lib/gateways.mjs";
import { skip, startPostgres } from "./lib/postgres.mjs";
import { until } from "./lib/until.mjs";

const SECRET = `whsec_${Buffer.alloc(32, 1).toString("base64")}`;

describe("rooms with roles", { skip, concurrency: true }, () => {
  const checks = createServer(checkHandler(SECRET, {
    deletion: ({ member, type, from }) => type !== "offer" || { accept: false, reason: `${member} must keep that of ${from}` },
  }).node);
  let postgres, gateways, backend;
  before(async () => {
    postgres = await startPostgres();
    await once(checks.listen(0, "127.0.0.1"), "listening");
    gateways = await Gateways.start(2, [
      "--set", "storage.postgres.urlSecretRef={name: app, key: url}",
      "--set", 'history.rules=[{channels: ["chat:*"], keep: 24h, shareReads: true}, {channels: ["live"], messages: 2}]',
      "--set", `auth.rules=[{channels: ["*"], allow: [join, presence], to: {type: Membership}},
        {channels: ["*"], allow: [history], to: {type: Membership, roles: [member, moderator, silenced]}},
        {channels: ["*"], allow: [publish, typing], to: {type: Membership, roles: [member, moderator]}},
        {channels: ["*"], allow: [delete], to: {type: Membership, roles: [moderator]}}]`,
      "--set", `checks={url: "http://127.0.0.1:${checks.address().port}", secretRef: {name: app, key: checks},
        allowPrivateNetworks: true, deletions: ["*"]}`,
    ], (dir) => {
      mkdirSync(join(dir, "app"));
      writeFileSync(join(dir, "app", "url"), postgres.url);
      writeFileSync(join(dir, "app", "checks"), SECRET);
      return withTokens(dir);
    });
    backend = new Backend({ url: `http://127.0.0.1:${gateways.list[1].client}`, key: KEY, retries: 30 });
    await backend.addMembership("chat:start", "nobody");
  });
  after(async () => {
    await gateways?.stop();
    await postgres?.stop();
    checks.close().closeAllConnections();
  });

  function connect(t, member, { at = 0, ...options } = {}) {
    const client = new Starling(`ws://127.0.0.1:${gateways.list[at].client}/ws`, { token: sign(member, 600), WebSocket, ...options });
    client.on("error", () => {});
    t.after(() => client.close());
    return client;
  }

  async function enter(t, name, member, role, options) {
    await backend.setMembership(name, member, { role });
    const room = connect(t, member, options).channel(name);
    assert.equal(room.may("join"), false);
    await room.join();
    return room;
  }

  const post = async (name, type = "message") => (await backend.publish(name, { type, from: "ben" })).mid;
  const becomes = (get, want) => until(async () => await get() === want, want).catch(async () => assert.equal(await get(), want));

  class Blocked extends WebSocket {
    constructor(url, protocols) {
      super(url.replace("/ws", "/blocked"), protocols);
    }
  }
  for (const [member, options] of Object.entries({
    websocket: {}, sse: { WebSocket: Blocked, fallback: sse(), backoff: { maxMs: 20 } },
  })) {
    test(`a channel knows what each new role may do, over ${member}`, async (t) => {
      const room = await enter(t, `chat:${member}`, member, "silenced", options);
      assert.deepEqual(room.allowed.toSorted(), ["history", "join", "presence"]);
      let may;
      room.on("starling:allowed", () => { may = ["join", "publish", "delete"].filter(room.may).join(); });
      for (const [role, want] of [["moderator", "join,publish,delete"], ["member", "join,publish"], ["silenced", "join"]]) {
        await backend.setMembership(room.name, member, { role });
        await becomes(() => may, want);
      }
      await assert.rejects(room.publish("message", 1), { code: "forbidden" });
      await backend.removeMembership(room.name, member);
      await becomes(() => may, "");
    });
  }

  test("a list loads earlier messages once the role may read them", async (t) => {
    await post("chat:past");
    const list = new MessageList(await enter(t, "chat:past", "guest", "invited"));
    await becomes(() => list.loading, false);
    assert.equal(list.items.length, 0);
    await backend.setMembership("chat:past", "guest", { role: "member" });
    await becomes(() => list.items.length, 1);
  });

  test("the list of members follows additions, roles, reads and removals", async (t) => {
    const room = await enter(t, "chat:team", "ann");
    const members = new Memberships(room);
    const shown = () => members.entries.map((entry) => [entry.member, entry.role, entry.read, entry.data].join(" ").trim()).join();
    await becomes(shown, "ann member");
    await backend.setMembership(room.name, "cy", { data: "private" });
    await becomes(shown, "ann member,cy member");
    await backend.setMembership(room.name, "cy", { role: "moderator" });
    await becomes(shown, "ann member,cy moderator");
    const mid = await post(room.name);
    await backend.markRead("cy", room.name, mid);
    await becomes(shown, `ann member,cy moderator ${mid}`);
    await backend.removeMembership(room.name, "cy");
    await becomes(shown, "ann member");
  });

  /** Opens a moderator's list. `shown` has an x for each deleted message. */
  async function moderate(t, name) {
    const list = new MessageList(await enter(t, name, `mod-${name}`, "moderator"));
    t.after(() => list.close());
    await until(() => !list.loading, "the list");
    return { list, shown: () => list.items.map(({ type, deleted }) => (deleted ? "x" : type)).join(" ") };
  }

  test("a moderator deletes what the check allows, and the backend clears the room", async (t) => {
    const { list, shown } = await moderate(t, "chat:deal");
    for (const type of ["spam", "offer"]) await post("chat:deal", type);
    await becomes(shown, "spam offer");
    await assert.rejects(list.edit(list.items[0], 1), { code: "forbidden" });
    await list.delete(list.items[0]);
    await assert.rejects(list.delete(list.items[1]), { code: "rejected", message: "mod-chat:deal must keep that of ben" });
    assert.equal(shown(), "x offer");
    await backend.deleteChannelMessages("chat:deal");
    await becomes(shown, "x x");
  });

  test("a message that the channel has forgotten leaves all lists", async (t) => {
    const [first, second] = [await moderate(t, "live"), await moderate(t, "live")];
    for (const type of "abcde") await post("live", type);
    await becomes(first.shown, "a b c d e");
    await first.list.delete(first.list.items[0]);
    await backend.deleteMessage("live", first.list.items[1].mid);
    for (const { shown } of [first, second]) await becomes(shown, "x x c d e");
  });

  test("the total is the same with one page, with all, and for the backend", async (t) => {
    const names = [0, 1, 2, 3, 4].map((i) => `chat:shop-${i}`);
    for (const name of names) await backend.addMembership(name, "dan").then(() => post(name));
    const [phone, laptop] = [connect(t, "dan"), connect(t, "dan", { at: 1 })];
    const [some, all] = [new Inbox(phone, { limit: 1 }), new Inbox(laptop)];
    const total = async (n) => {
      await becomes(() => `${some.unread} ${all.unread}`, `${n} ${n}`);
      await becomes(async () => (await backend.inbox("dan", { limit: 1 })).unread, n);
    };
    await total(5);
    await some.mute(names[0]);
    await all.hide(names[1]);
    await backend.markRead("dan", names[2]);
    await total(2);
    assert.deepEqual([some.entries.length, all.entries.length], [1, 4]);
    await phone.channel(names[4]).join();
    await post(names[4]);
    await total(3);
    await post("chat:old");
    await backend.setMembership("chat:old", "dan", { caughtUp: true });
    await all.mute(names[0], false);
    await some.hide(names[1], false);
    await total(5);
    await assert.rejects(some.mute("chat:start"), { code: "not_found" });
  });

  test("a joined room keeps its data and stays muted, and returns from hiding with its next message", async (t) => {
    const { name, client } = await enter(t, "chat:open", "eve");
    const inbox = new Inbox(client);
    const shown = () => inbox.entries.map(({ data, muted, unread }) => `${data?.title} ${muted} ${unread} ${inbox.unread}`).join();
    await backend.setMembership(name, "eve", { data: { title: "Launch" }, muted: true });
    for (let n = 0; n < 3; n++) await becomes(shown, `Launch true ${n} 0`).then(() => post(name));
    await inbox.hide(name);
    await becomes(shown, "");
    assert.equal((await client.inbox({ hidden: true })).channels[0].hidden, true);
    await post(name);
    await becomes(shown, "Launch true 4 0");
    await backend.setMembership(name, "eve", { data: null, muted: false });
    await becomes(shown, "undefined undefined 4 4");
  });
});
