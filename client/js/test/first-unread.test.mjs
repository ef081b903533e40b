// A list names the first unread message, also if it has not loaded it. With a real gateway.

import assert from "node:assert/strict";
import { test } from "node:test";
import { becomes, rooms } from "./lib/rooms.mjs";
import { until } from "./lib/until.mjs";

const it = rooms([{ channels: ["short"], messages: 400 }, { channels: ["*"], messages: 2_000, bytes: 1_000_000 }]);
const options = { types: ["message"], related: 10 };

async function readOne(name) {
  const mid = await it.say(name, "read");
  await it.backend.markRead("ada", name, mid);
  return mid;
}

test("the first of 500 unread messages takes no further page, and stays although all are read at once", async () => {
  await readOne("many");
  const [first] = await it.fill("many", 500);
  const { client, list, requests, settle } = await it.open("many", options);
  list.markRead();
  await becomes(() => list.firstUnread, first);
  list.markRead();
  await settle();
  assert.deepEqual([list.firstUnread, list.items.length, requests.map(({ limit }) => limit)], [first, 50, [50]]);
  await until(async () => (await client.unread(["many"])).unread.many === 0, "the position");
  while (list.more) await list.loadOlder();
  assert.equal(list.items[1].mid, list.firstUnread);
  list.send("message", "done");
  assert.equal(list.firstUnread, undefined);
});

test("unread messages that fit into the first page cause no other request", async () => {
  await it.fill("few", 100);
  await readOne("few");
  const [first] = await it.fill("few", 30);
  const { list, requests, settle } = await it.open("few", options);
  await becomes(() => list.firstUnread, first);
  await settle();
  assert.equal(requests.length, 1);
});

test("own, deleted and skipped messages and reactions are not the first unread one", async () => {
  const about = await readOne("mixed");
  await it.fill("mixed", 20, () => ({ from: "ada" }));
  await it.fill("mixed", 20, () => ({ type: "cursor" }));
  await it.fill("mixed", 20, () => ({ about }));
  const [deleted, first] = await it.fill("mixed", 100);
  await it.backend.deleteMessage("mixed", deleted);
  const { list } = await it.open("mixed", options);
  await becomes(() => list.firstUnread, first);
});

test("if the last read message has expired, the history begins with the first unread one", async () => {
  await readOne("short");
  const mids = await it.fill("short", 500);
  const { list } = await it.open("short", options);
  await becomes(() => list.firstUnread, mids[100]);
});

for (const [count, first] of [[30, undefined], [70, 0], [500, 0]]) {
  test(`a member who has never read ${count} messages gets ${first === 0 ? "a" : "no"} mark`, async () => {
    const name = `new-${count}`;
    await it.fill(name, 60, () => ({ from: "ada" }));
    const mids = await it.fill(name, count);
    const { list, requests, settle } = await it.open(name, options);
    await settle();
    assert.equal(requests.length, 1, "a program that marks nothing as read needs no mark");
    list.markRead();
    await settle();
    await becomes(() => list.firstUnread, mids[first]);
  });
}

test("the mark stays when the list drops its message, and moves to what has arrived during an absence", async () => {
  await readOne("busy");
  const [first] = await it.fill("busy", 2);
  const { client, list, net, requests } = await it.open("busy", { limit: 2 });
  await becomes(() => list.firstUnread, first);
  const asked = requests.length;
  await it.fill("busy", 20);
  await becomes(() => list.items.at(-1).payload, 19);
  assert.deepEqual([list.firstUnread, list.items.length, requests.length], [first, 10, asked]);

  list.markRead();
  await until(async () => (await client.unread(["busy"])).unread.busy === 0, "the position");
  net.set("down");
  const missed = await it.fill("busy", 2_001); // one more than the gateway can deliver
  net.heldPages = []; // the position arrives first
  net.set("up");
  await until(() => net.heldPages.length > 0, "the request");
  await becomes(() => list.firstUnread, undefined);
  for (const send of net.heldPages.splice(0)) send();
  delete net.heldPages;
  await becomes(() => list.items.at(-1).payload, 2_000);
  await becomes(() => list.firstUnread, missed.at(-1_000));
});
