// Quotes in message lists, and rooms that are marked as unread, with a real gateway and a database.

import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { Inbox, unreadOf } from "@starling/client/inbox";
import { skip } from "./lib/postgres.mjs";
import { becomes, rooms } from "./lib/rooms.mjs";
import { until } from "./lib/until.mjs";

describe("quotes and marks", { skip }, () => {
  const it = rooms([
    { channels: ["plain"], keep: "24h" },
    { channels: ["*"], keep: "24h", quotes: true, messages: 6 },
  ]);
  const shown = (list) =>
    list.items
      .filter(({ payload }) => payload?.quote)
      .map(({ quoted }) => (quoted?.gone ? "gone" : (quoted?.payload ?? "?")))
      .join();

  test("a quote from a page follows edits and deletions of an original that is not loaded", async () => {
    const original = await it.say("paged", "first", { info: { name: "Cy" } });
    await it.fill("paged", 10);
    await it.say("paged", { quote: original });
    const { list } = await it.open("paged", { limit: 3 });
    await becomes(() => shown(list), "first");
    const before = list.items.at(-1);
    const { mid, from, info, type } = before.quoted;
    assert.deepEqual([mid, from, info, type], [original, "cy", { name: "Cy" }, "message"]);
    await it.say("paged", "other");
    await until(() => list.items.at(-1).payload === "other", "the next message");
    assert.equal(list.items.at(-2), before);
    await it.backend.editMessage("paged", original, "second");
    await becomes(() => shown(list), "second");
    await it.backend.deleteMessage("paged", original);
    await becomes(() => shown(list), "gone");
    assert.deepEqual(list.items.at(-2).quoted, { mid: original, gone: true });
  });

  test("a live quote uses what the list has, or asks once", async () => {
    const elsewhere = await it.say("other", "secret");
    const [old, ...later] = await it.fill("live", 10, (i) => ({ payload: `m${i}` }));
    const { list, requests, settle } = await it.open("live", { limit: 3 });
    list.send("message", { quote: later.at(-1) });
    assert.equal(shown(list), "m9");
    await until(() => list.items.at(-1).mid, "the own quote");
    requests.length = 0;
    for (const quote of [old, old, elsewhere]) await it.say("live", { quote, quoted: { payload: "forged" } });
    await becomes(() => shown(list), "m9,m0,m0,gone");
    await settle();
    assert.deepEqual(requests.map(({ around }) => around).sort(), [old, elsewhere].sort());
  });

  test("no neighbor stands in for an original that has just expired", async () => {
    const [, expired] = await it.fill("expired", 4);
    const { list } = await it.open("expired", { limit: 1 });
    const remove = `DELETE FROM starling.messages WHERE mid = '${expired}' RETURNING mid`;
    await until(() => it.postgres.run("psql", "-c", remove, it.postgres.url).includes(expired), "its row");
    await it.say("expired", { quote: expired });
    await becomes(() => shown(list), "gone");
  });

  test("changes of an original are not lost in a gap", async () => {
    const [edited, deleted] = await it.fill("gap", 10, (i) => ({ payload: `m${i}` }));
    for (const quote of [edited, deleted]) await it.say("gap", { quote });
    const { list, net } = await it.open("gap", { limit: 3 });
    await becomes(() => shown(list), "m0,m1");
    net.set("down");
    await it.backend.editMessage("gap", edited, "new");
    await it.backend.deleteMessage("gap", deleted);
    await it.fill("gap", 8);
    net.set("up");
    await until(() => list.items.at(-1).payload === 7, "the latest messages");
    await becomes(() => shown(list), "new,gone");
  });

  test("without the rule, quote is a field like any other", async () => {
    const { list, room, requests, settle } = await it.open("plain");
    await it.say("plain", { quote: "To be, or not to be" });
    await becomes(() => shown(list), "?");
    await settle();
    assert.deepEqual([room.offers("quotes"), requests.length], [false, 1]);
  });

  test("a mark counts in badges, outlasts a read that was held back, and ends with the next", async (t) => {
    await it.backend.addMembership("marked", "ada");
    const { client, room, list } = await it.open("marked");
    const inbox = new Inbox(client);
    t.after(() => inbox.close());
    const badges = () => `${inbox.entries.map((entry) => [entry.markedUnread, unreadOf(entry)])} ${inbox.unread}`;
    const sayAndRead = async () => {
      const mid = await it.say("marked", "hi");
      await until(() => list.items.at(-1)?.mid === mid, "the message");
      list.markRead();
      return mid;
    };
    await sayAndRead();
    const last = await sayAndRead(); // within the pause between two reads
    await inbox.markUnread("marked");
    list.close();
    await becomes(badges, "true,1 1");
    const { channels, unread } = await client.inbox({ total: true });
    assert.deepEqual([channels[0].markedUnread, channels[0].read, unread], [true, last, 1]);
    await room.markRead(last);
    await becomes(badges, ",0 0");

    await inbox.markUnread("marked");
    await becomes(badges, "true,1 1");
    await it.say("marked", "one");
    const further = await it.say("marked", "two");
    await becomes(badges, "true,2 2");
    await room.markRead(further);
    await becomes(badges, ",0 0");
  });
});
