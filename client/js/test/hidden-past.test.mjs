// What the lists of a member with a hidden past show, with real gateways and a database.

import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { after, before, describe, test } from "node:test";
import { isDeepStrictEqual } from "node:util";
import { Starling } from "@starling/client";
import { Backend } from "@starling/client/backend";
import { Inbox } from "@starling/client/inbox";
import { Memberships } from "@starling/client/memberships";
import { MessageList } from "@starling/client/messages";
import { WebSocket } from "ws";
import { Gateways, KEY, sign, withTokens } from "./lib/gateways.mjs";
import { skip, startPostgres } from "./lib/postgres.mjs";
import { becomes } from "./lib/rooms.mjs";
import { until } from "./lib/until.mjs";

describe("a member with a hidden past", { skip, concurrency: true }, () => {
  let postgres, gateways, backend;
  before(async () => {
    postgres = await startPostgres();
    gateways = await Gateways.start(2, [
      "--set", "storage.postgres.urlSecretRef={name: db, key: url}",
      "--set", 'history.rules=[{channels: ["*"], keep: 24h, shareReads: true, notify: true}]',
      "--set", 'auth.rules=[{channels: ["*"], allow: [join, publish, presence, history], to: {type: Membership}}]',
      "--set", "rateLimits.perConnection={joinsPerSecond: 1000}",
    ], (dir) => {
      mkdirSync(`${dir}/db`);
      writeFileSync(`${dir}/db/url`, postgres.url);
      return withTokens(dir);
    });
    backend = new Backend({ url: `http://127.0.0.1:${gateways.list[0].client}`, key: KEY, retries: 30 });
  });
  after(async () => {
    await gateways?.stop();
    await postgres?.stop();
  });

  /** Adds a member to the room of the same name after three messages, of which Ben has read one, and opens it. */
  async function added(t, id) {
    const say = async (payload, more) => (await backend.publish(id, { type: "message", from: "cy", payload, ...more })).mid;
    await backend.addMembership(id, "ben");
    const old = [await say("secret 1"), await say("secret 2"), await say("secret 3")];
    await backend.markRead("ben", id, old[0]);
    await backend.setMembership(id, id, { hidePast: true });
    const it = { say, old, received: "", sent: [], gaps: 0 };
    class Socket extends WebSocket {
      constructor(...args) {
        super(...args);
        it.socket = this.on("message", (data) => (it.received += data));
      }

      send(text) {
        it.sent.push(JSON.parse(text).type);
        super.send(text);
      }
    }
    const client = new Starling(`ws://127.0.0.1:${gateways.list[1].client}/ws`, {
      token: sign(id, 600), WebSocket: Socket, backoff: { maxMs: 20 },
    });
    const room = client.channel(id);
    const [list, inbox, members] = [new MessageList(room, { related: 10 }), new Inbox(client), new Memberships(room)];
    t.after(() => Promise.all([list, inbox, members, client].map((each) => each.close())));
    room.on("gap", () => (it.gaps += 1));
    await room.join();
    await until(() => !list.loading && !inbox.loading && !members.loading, "the lists");
    const shown = () => {
      const [{ unread, last }] = inbox.entries;
      return `${list.items.map(({ payload }) => payload)}|${list.more}|${unread} ${last?.payload}`;
    };
    const isFresh = async () => isDeepStrictEqual(inbox.entries, (await client.inbox()).channels);
    return Object.assign(it, { client, room, list, members, shown, isFresh });
  }

  test("gets no gap and loads nothing again after changes of old messages, also across a reconnect", async (t) => {
    const it = await added(t, "sue");
    const { client, list, say, old, shown, isFresh } = it;
    assert.equal(shown(), "|false|0 undefined");
    const pages = () => it.sent.filter((type) => type === "history").length;
    const before = pages();
    await backend.editMessage("sue", old[2], "secret 4");
    await backend.deleteMessage("sue", old[1]);
    await say("reply", { about: old[2] });
    const first = await say("a");
    await becomes(shown, "a|false|1 a");

    it.socket.terminate();
    await backend.editMessage("sue", old[0], "secret 5");
    await say("b");
    await becomes(shown, "a,b|false|2 b");
    await backend.editMessage("sue", old[0], "secret 6");
    list.markRead();
    await becomes(shown, "a,b|false|0 b");
    await backend.deleteMessage("sue", list.items[1].mid);
    await backend.deleteMessage("sue", first);
    await until(async () => shown().endsWith("|0 undefined") && await isFresh(), "an entry without a last message");
    assert.deepEqual([it.gaps, pages(), it.received.includes("secret")], [0, before, false]);
    assert.ok(it.received.includes("starling:position"));

    // Each request for the inbox follows an event, or a connection.
    const own = it.sent.length;
    const events = it.received.split('"starling:inbox"').length;
    for (let i = 0; i < 20; i++) await client.unread(["sue"]);
    const caused = it.sent.slice(own).filter((type) => type !== "unread" && type !== "read" && type !== "ping");
    assert.ok(caused.length <= 1 + it.received.split('"starling:inbox"').length - events, `${caused}`);
  });

  test("sees nobody as a reader whose position is hidden, and the own hidden position marks all as unread", async (t) => {
    const { client, list, members, say, old } = await added(t, "tom");
    const first = await say("a");
    await backend.markRead("ben", "tom", old[2]);
    await until(() => list.items.length === 1 && members.entries[0].read === old[2], "Ben's position");
    assert.deepEqual(members.seenBy(list.items[0]), []);
    await backend.markRead("ben", "tom", first);
    await becomes(() => members.seenBy(list.items[0]).join(), "ben");

    await backend.markRead("tom", "tom", old[2]);
    await say("b");
    await say("c");
    const short = new MessageList(client.channel("tom"), { limit: 1 });
    t.after(() => short.close());
    await becomes(() => short.firstUnread, first);
  });

  test("can open the thread of a hidden message, and a link to one ends without its text", async (t) => {
    const it = await added(t, "uma");
    await it.say("reply", { about: it.old[0] });
    await it.say("a");
    const [thread, link] = [{ thread: it.old[0] }, { around: it.old[1] }].map((options) => new MessageList(it.room, options));
    t.after(() => [thread, link].forEach((list) => list.close()));
    const shown = (list) => `${list.loading} ${list.more} ${list.items.map(({ payload }) => payload)}`;
    await becomes(() => shown(thread), "false false reply");
    await becomes(() => shown(link), "false false a");
    assert.equal(it.received.includes("secret"), false);
  });

  test("has a time in the backend's list, until the past is shown again", async (t) => {
    const { room } = await added(t, "val");
    const { ts } = (await backend.history("val")).messages.at(-1);
    const times = async () => (await backend.memberships("val")).memberships.map(({ hiddenUntil }) => hiddenUntil >= ts);
    assert.deepEqual(await times(), [false, true]);
    assert.equal((await backend.setMembership("val", "val", { hidePast: true })).added, false);
    await assert.rejects(backend.setMembership("val", "ben", { hidePast: true }), { temporary: false });
    await backend.updateMembership("val", "val", { hidePast: false });
    assert.deepEqual(await times(), [false, false]);
    await until(async () => (await room.history()).messages.length === 3, "the past");
  });
});
