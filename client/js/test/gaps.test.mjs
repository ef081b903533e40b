// After a gap, a page that has stayed open shows the same as a new one. With one real gateway and PostgreSQL.

import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { after, afterEach, before, describe, test } from "node:test";
import { Starling } from "@starling/client";
import { Backend } from "@starling/client/backend";
import { Inbox } from "@starling/client/inbox";
import { Memberships } from "@starling/client/memberships";
import { MessageList } from "@starling/client/messages";
import { followLatest } from "../build/hooks/follow.js";
import { device, network, says } from "./lib/ai.mjs";
import { Gateways, KEY, withKey } from "./lib/gateways.mjs";
import { skip, startPostgres } from "./lib/postgres.mjs";
import { until } from "./lib/until.mjs";

describe("a page that has stayed open", { skip }, () => {
  let postgres, gateways, backend;
  const ends = [];

  async function start() {
    const instance = await Gateways.start(1, [
      "--set", "storage.postgres.urlSecretRef={name: db, key: url}", "--set", "drain={deregister: 0s, window: 1s}",
      "--set", 'history.rules=[{channels: ["*"], keep: 24h, messages: 5, shareReads: true}]',
    ], (dir) => {
      mkdirSync(`${dir}/db`);
      writeFileSync(`${dir}/db/url`, postgres.url);
      return withKey(dir);
    });
    return [instance, new Backend({ url: `http://127.0.0.1:${instance.list[0].client}`, key: KEY })];
  }

  before(async () => {
    postgres = await startPostgres();
    [gateways, backend] = await start();
  });
  afterEach(() => Promise.all(ends.splice(0).map((end) => end())));
  after(async () => {
    await gateways?.stop();
    await postgres?.stop();
  });

  const say = async (name, payload, about) => (await backend.publish(name, { type: "m", from: "cy", payload, about })).mid;
  const shows = (get, want) => until(() => get() === want, want).catch(() => assert.equal(get(), want));
  const describeItems = (items) => items.map(({ payload, deleted, related = [] }) => (
    `${deleted ? "x" : payload}${related.map((event) => `(${event.payload})`).join("")}`)).join(" ");

  /** Opens all that a chat shows of a room, and the thread of one message. */
  function open(name, thread) {
    const net = network();
    const client = new Starling(gateways.url, { member: "ada", WebSocket: net.WebSocket, backoff: { maxMs: 100 } });
    client.on("error", () => {});
    const room = client.channel(name);
    const list = new MessageList(room, { limit: 3, related: 5 });
    const replies = new MessageList(room, { thread });
    const [inbox, members] = [new Inbox(client), new Memberships(room)];
    let latest = [];
    void room.join();
    const stop = followLatest(room, 2, (events) => { latest = events; });
    ends.push(stop, list.close, replies.close, inbox.close, members.close, client.close);
    const entry = () => inbox.entries.find(({ channel }) => channel === name);
    const text = () => [
      describeItems(list.items), describeItems(replies.items), describeItems(latest),
      `${entry()?.last?.payload} ${entry()?.unread}`, members.seenBy(list.items.at(-1)).join(),
    ].join(" | ");
    return { net, room, list, inbox, shows: (want) => shows(text, want) };
  }

  /** Saves a backup. Resolves to a function that restores it as docs/database.md says. */
  async function backUp() {
    const restart = async (meanwhile) => {
      const [gateway] = gateways.list;
      await gateways.end(gateway, "SIGTERM");
      meanwhile();
      gateways.run(gateway);
      await gateways.ready(gateway);
    };
    const run = (program, ...args) => () => postgres.run(program, "--schema", "starling", "--dbname", postgres.url, ...args);
    await restart(run("pg_dump", "--format", "custom", "--file", "dump"));
    return () => restart(run("pg_restore", "--clean", "--if-exists", "--single-transaction", "--no-owner", "dump"));
  }

  test("gets the changes of old messages from while it was away, and keeps the reader's place", async () => {
    await backend.addMembership("away", "ada");
    const first = await say("away", "a");
    const [reply] = [await say("away", "reply", first), await say("away", "other", first)];
    const second = await say("away", "b");
    for (const text of "cde") await say("away", text);
    const page = open("away", first);
    await page.shows("c d e | reply other | d e | e 5 | ");
    await page.list.loadOlder();

    page.net.set("down");
    for (const mid of [first, reply]) await backend.deleteMessage("away", mid);
    await backend.editMessage("away", second, "B");
    await say("away", "+", second);
    for (const text of "fghijklmnopqrstuvwyz") await say("away", text);
    page.net.set("up");
    await page.shows("x(other) B(+) c d e f g h i j k l m n o p q r s t u v w y z | x other | y z | z 24 | ");
  });

  test("keeps the place of a reader at a link, also if reactions fill the pages", async () => {
    const mids = [];
    for (const text of "abcdefgh") {
      mids.push(await say("linked", text));
      await say("linked", "+", mids.at(-1));
    }
    const page = open("linked", mids[0]);
    const list = new MessageList(page.room, { around: mids[2], limit: 4 });
    ends.push(list.close);
    await until(() => list.newer, "the first page");
    for (let i = 0; i < 2; i += 1) await list.loadNewer();
    const text = () => `${describeItems(list.items)} ${list.newer}`;
    assert.equal(text(), "b(+) c(+) d(+) e(+) f(+) g(+) true");

    for (const edited of ["B", "BB"]) {
      page.net.set("down");
      await backend.editMessage("linked", mids[1], edited);
      for (const later of "uvwxyz") await say("linked", later);
      page.net.set("up");
      await shows(() => `${text()} ${list.loading}`, `${edited}(+) c(+) d(+) e(+) f(+) g(+) true false`);
    }
    await list.loadNewer();
    assert.equal(text(), "BB(+) c(+) d(+) e(+) f(+) g(+) h(+) u v true");
  });

  test("shows a restored backup, and follows the same changes once more", async () => {
    for (const member of ["ada", "ben"]) await backend.addMembership("restored", member);
    const first = await say("restored", "a");
    const reply = await say("restored", "reply", first);
    const last = await say("restored", "b");
    const restore = await backUp();
    const page = open("restored", first);
    await page.shows("a(reply) b | reply | reply b | b 2 | ");
    const change = async () => {
      await backend.editMessage("restored", last, "B");
      await backend.deleteMessage("restored", reply);
      await backend.markRead("ben", "restored", last);
    };
    await change();
    await backend.editMessage("restored", last, "BB");
    await say("restored", "lost reply", first);
    await say("restored", "lost");
    await page.shows("a(lost reply) BB lost | x lost reply | lost reply lost | lost 3 | ");

    await restore();
    await page.shows("a(reply) b | reply | reply b | b 2 | ");
    await change();
    await page.shows("a B | x | B | B 2 | ben");
  });

  test("shows the turns of an AI chat that a restored backup has", async () => {
    const ask = async (text) => {
      const message = { id: text, role: "user", parts: [{ type: "text", text }] };
      const writer = await backend.open("ai", { type: "turn", from: "ada", payload: { message, request: text, key: text } });
      await writer.pipe(says(`A${text}`));
      return writer.mid;
    };
    await ask("1");
    const second = await ask("2");
    const restore = await backUp();
    const { chat, close } = device(gateways.url, "ai");
    ends.push(close);
    const text = () => chat.messages.map(({ parts }) => parts.map((part) => part.text).join("")).join(" ");
    await ask("3");
    await shows(text, "1 A1 2 A2 3 A3");
    await backend.deleteMessage("ai", second);
    await shows(text, "1 A1 3 A3");
    await restore();
    await shows(text, "1 A1 2 A2");
  });

  test("gets the changes that another instance makes during a deployment", async () => {
    for (const name of ["overlap", "unjoined"]) await backend.addMembership(name, "ada");
    const first = await say("overlap", "a");
    const page = open("overlap", first);
    await page.shows("a |  | a | a 1 | ");
    const [next, other] = await start();
    ends.push(() => next.stop());
    await other.editMessage("overlap", first, "A");
    await other.publish("overlap", { type: "m", payload: "reply", about: first });
    await other.publish("unjoined", { type: "m", payload: "news" });
    await page.shows("A(reply) | reply | A reply | A 1 | ");
    await shows(() => page.inbox.entries[0].last?.payload, "news");
  });
});
