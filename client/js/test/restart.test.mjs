// What a list shows after a real gateway is restarted. Without `keep`, that includes what the history has forgotten.

import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { MessageList } from "@starling/client/messages";
import { followLatest } from "../build/hooks/follow.js";
import { skip } from "./lib/postgres.mjs";
import { becomes, rooms } from "./lib/rooms.mjs";
import { until } from "./lib/until.mjs";

const shown = ({ items }) => items.map(({ payload, deleted, related }) => (
  `${deleted ? "x" : payload}${related.map((event) => `(${event.payload})`).join("")}`)).join(" ");

/** Resolves when the lists have loaded everything again, after the gap that cause makes. */
async function afterGap({ room, settle }, lists, cause) {
  const gap = new Promise((resume) => room.on("gap", resume));
  await cause();
  await gap;
  await until(() => lists.every(({ loading }) => !loading), "the lists");
  await settle();
}

describe("without keep", () => {
  const it = rooms([{ channels: ["short"], messages: 3 }, { channels: ["*"] }]);

  for (const related of [undefined, 5]) {
    test(`messages stay through restarts, with their reactions and threads (related: ${related})`, async () => {
      const name = `chat-${related}`;
      const [first, second, third] = [await it.say(name, "a"), await it.say(name, "b"), await it.say(name, "c")];
      await it.say(name, "reply", { about: first });
      await it.backend.editMessage(name, second, "B");
      await it.backend.deleteMessage(name, third);
      const page = await it.open(name, { related });
      const { list } = page;
      const thread = new MessageList(page.room, { thread: first, related });
      await becomes(() => shown(thread), "reply");
      const { items } = list;

      await afterGap(page, [list, thread], () => it.restart("SIGTERM"));
      assert.deepEqual([shown(list), shown(thread), list.more], ["a(reply) B x", "reply", false]);
      assert.ok(list.items.every((item, i) => item === items[i]), "nothing is rendered again");
      list.send("like", "+", { about: second });
      await it.say(name, "d");
      await until(() => list.items[1].related[0]?.mid, "the reaction");
      await becomes(() => shown(list), "a(reply) B(+) x d");

      await afterGap(page, [list, thread], async () => {
        page.net.set("down");
        list.send("message", "meanwhile");
        await it.restart("SIGKILL");
        await it.say(name, "e");
        page.net.set("up");
      });
      await until(() => list.items.at(-1).mid && !list.loading, "the own message");
      assert.deepEqual([shown(list), shown(thread)], ["a(reply) B(+) x d e meanwhile", "reply"]);
      thread.close();
    });
  }

  test("so do the latest events of useChannel, until the client leaves", async (t) => {
    await it.fill("latest", 2);
    const { room, list } = await it.open("latest");
    let latest = "";
    t.after(followLatest(room, 5, (events) => { latest = events.map(({ payload }) => payload).join(" "); }));
    await becomes(() => latest, "0 1");
    await afterGap({ room, settle: () => room.history() }, [list], () => it.restart());
    await it.say("latest", "new");
    await becomes(() => latest, "0 1 new");
    await room.leave();
    await room.join();
    await becomes(() => latest, "new");
  });

  test("their author is told that they can no longer be changed", async () => {
    await it.say("changes", "a", { from: "ada" });
    const page = await it.open("changes");
    const { list } = page;
    await afterGap(page, [list], () => it.restart());
    await assert.rejects(list.edit(list.items[0], "A"), { code: "not_found" });
    await assert.rejects(list.delete(list.items[0]), { code: "not_found" });
    assert.equal(shown(list), "a");
  });

  test("a room that was emptied stays so, also if the client was away then", async () => {
    await it.fill("emptied", 2);
    const page = await it.open("emptied");
    page.net.set("down");
    await it.backend.deleteChannelMessages("emptied");
    page.net.set("up");
    await becomes(() => shown(page.list), "x x");
    await afterGap(page, [page.list], () => it.restart());
    assert.equal(shown(page.list), "x x");
  });

  test("the list shrinks and pages as usual, and an open message ends as lost", async () => {
    await it.fill("paged", 3);
    await it.say("paged", { state: "open", items: [] });
    const page = await it.open("paged", { limit: 2 });
    const { list } = page;
    await afterGap(page, [list], () => it.restart("SIGKILL"));
    assert.deepEqual([list.items[0].payload, list.items[1].payload.state, list.more], [2, "lost", false]);
    await it.fill("paged", 12);
    await becomes(() => shown(list), "2 3 4 5 6 7 8 9 10 11");
    while (list.more) await list.loadOlder();
    assert.equal(shown(list), "0 1 2 3 4 5 6 7 8 9 10 11");
  });

  test("expired messages stay through a short absence and can be deleted, and go after leaving", async () => {
    const mid = await it.say("short", "a");
    const page = await it.open("short");
    await afterGap(page, [page.list], async () => {
      page.net.set("down");
      await it.fill("short", 4);
      page.net.set("up");
    });
    assert.equal(shown(page.list), "a 1 2 3");
    await it.backend.deleteMessage("short", mid);
    await becomes(() => shown(page.list), "x 1 2 3");
    await page.room.leave();
    await page.room.join();
    await becomes(() => shown(page.list), "1 2 3");
  });
});

describe("with a database", { skip }, () => {
  const it = rooms([{ channels: ["kept"], keep: "24h" }, { channels: ["ticket"], keep: "24h", search: true }, { channels: ["*"] }]);

  test("a kept room shows only what is stored, also if that is nothing", async () => {
    const run = (program, ...args) => () => (
      it.postgres.run(program, "--schema", "starling", "--dbname", it.postgres.url, ...args));
    for (const name of ["kept", "other"]) await it.backend.addMembership(name, "ada");
    await it.restart("SIGTERM", run("pg_dump", "--format", "custom", "--file", "dump"));
    for (const name of ["kept", "ticket", "other"]) await it.say(name, "lost");
    const [kept, ticket, other] = [await it.open("kept"), await it.open("ticket"), await it.open("other")];
    assert.equal(shown(kept.list), "lost");
    const restore = run("pg_restore", "--clean", "--if-exists", "--single-transaction", "--no-owner", "dump");
    await afterGap(other, [other.list], () => it.restart("SIGTERM", restore));
    await becomes(() => shown(kept.list), "");
    await becomes(() => shown(ticket.list), ""); // it is in no inbox, but only kept channels have a search
    await other.client.inbox();
    await other.settle();
    assert.equal(shown(other.list), "lost");
  });
});

describe("while the database is down", { skip }, () => {
  const it = rooms([{ channels: ["*"], keep: "24h" }]);

  test("messages that are shown as sent survive the only gateway, once and in order", async () => {
    const { list } = await it.open("outage", { ordered: true });
    const isSent = (count) => () => list.items.filter(({ status }) => status === "sent").length === count;
    list.send("message", "before");
    await until(isSent(1), "the first message");
    await it.postgres.crash();
    for (const text of ["one", "two"]) list.send("message", text);
    await until(isSent(3), "the replies");
    await it.restart("SIGKILL", it.postgres.start);
    const other = await it.open("outage");
    for (const one of [other.list, list]) await becomes(() => shown(one), "before one two");
  });

  test("a message whose deletion waits for the database does not come back", async () => {
    const { list } = await it.open("regret", { ordered: true });
    await it.postgres.crash();
    for (const text of ["oops", "fine"]) list.send("message", text);
    await until(() => list.items.filter(({ status }) => status === "sent").length === 2, "the replies");
    const deleted = list.delete(list.items[0]).catch(({ code }) => assert.equal(code, "not_found"));
    await it.restart("SIGKILL", it.postgres.start);
    await deleted;
    const other = await it.open("regret");
    for (const one of [other.list, list]) await becomes(() => shown(one), "fine");
  });
});
