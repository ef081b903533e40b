// Requests that wait: they hold up no other channel, and can be taken back.

import assert from "node:assert/strict";
import { test } from "node:test";
import { Inbox } from "@starling/client/inbox";
import { MessageList } from "@starling/client/messages";
import { outcome, simulateJoined } from "./lib/simulation.mjs";

const published = (conn) => conn.all("publish").map(({ payload }) => payload.payload);

for (const refusal of [
  { code: "unavailable" }, { code: "rate_limited", scope: "channel" },
]) {
  test(`${refusal.code} in one channel holds up only its messages, which stay in order`, async (t) => {
    const { fake, client, room, conn, tick } = await simulateJoined(t, { maxQueued: 3 });
    const other = client.channel("other");
    await other.join();
    fake.answers.delete("publish");
    const waiting = [outcome(room.publish("n", 1))];
    conn.error(conn.last("publish"), refusal);
    await tick();
    fake.answers.add("publish");
    waiting.push(outcome(room.publish("n", 2)), outcome(room.publish("n", 3)));
    for (const request of [room.history(), room.stop("m-1")]) outcome(request);
    assert.equal(conn.all("history").length + conn.all("stop").length, 2);
    await assert.rejects(room.publish("n", 4), { code: "queue_full" });
    await other.publish("n", "message");
    await other.publish("n", "cursor", { store: false });
    await tick(1_000);
    assert.deepEqual(published(conn), [1, "message", "cursor", 1, 2, 3]);
    assert.deepEqual(waiting.map(({ is }) => is), Array(3).fill("resolved"));
  });
}

test("a message names the one before it, and follows at once if that is refused", async (t) => {
  const { fake, room, conn, tick } = await simulateJoined(t);
  fake.answers.delete("publish");
  const all = [1, 2, 3].map((n) => outcome(room.publish("n", n, { key: `k${n}` })));
  const [first, ...later] = conn.all("publish");
  conn.error(first, { code: "rejected" });
  for (const frame of later) conn.error(frame, { code: "unavailable", reason: "order", scope: "request" });
  await tick();
  const sent = conn.all("publish").map(({ payload: { key, follows } }) => [key, follows]);
  assert.deepEqual(sent, [["k1", undefined], ["k2", "k1"], ["k3", "k2"], ["k2", undefined], ["k3", "k2"]]);
  assert.deepEqual(all.map(({ is }) => is), ["rejected", undefined, undefined]);
});

test("messages that wait for a join take no room from other channels", async (t) => {
  const { fake, client, room } = await simulateJoined(t, { maxQueued: 1 });
  fake.answers.delete("join");
  const other = client.channel("other");
  outcome(other.join());
  outcome(other.publish("n", 1));
  assert.ok((await room.publish("n", 2)).mid);
});

for (const wasLimited of [false, true]) {
  test(`a channel with slow answers holds up no other${wasLimited ? ", also after a rate limit" : ""}`, async (t) => {
    const { fake, client, room, conn, tick } = await simulateJoined(t, { maxQueued: 4 });
    const other = client.channel("other");
    await other.join();
    fake.answers.delete("publish");
    if (wasLimited) {
      outcome(other.publish("n", 0));
      conn.error(conn.last("publish"), { code: "rate_limited", retryAfterMs: 10 });
      await tick();
      await tick(10);
      conn.reply(conn.last("publish"), { mid: "m-0" });
      await tick(1_000);
    }
    for (const n of [1, 2, 3, 4]) outcome(room.publish("n", n));
    await assert.rejects(room.publish("n", 5), { code: "queue_full" });
    outcome(other.publish("n", "other"));
    assert.deepEqual(published(conn), wasLimited ? [0, 0, 1, "other"] : [1, 2, 3, 4, "other"]);
  });
}

test("a list loads its messages although the queue is full", async (t) => {
  const { fake, room, conn } = await simulateJoined(t, { maxQueued: 2 });
  fake.answers.delete("publish");
  for (const n of [1, 2]) outcome(room.publish("n", n));
  new MessageList(room).close();
  assert.equal(conn.all("history").length, 1);
});

test("a message that was on its way at leave() fails when its connection ends", async (t) => {
  const { fake, room, conn, tick } = await simulateJoined(t);
  fake.answers.delete("publish");
  const message = outcome(room.publish("n", 1));
  await room.leave();
  conn.socket.terminate();
  await tick();
  assert.equal(message.is, "not_joined");
});

/** A list with one message. */
async function listed(t) {
  const it = await simulateJoined(t);
  const list = new MessageList(it.room);
  it.conn.reply(it.conn.last("history"), { messages: [{ type: "message", mid: "m-1", payload: 1, ts: 1 }] });
  await it.tick();
  it.fake.answers.delete("publish");
  const shown = () => list.items.flatMap((item) => [item, ...item.related]).map(({ payload }) => payload);
  return { ...it, list, shown };
}

test("a message and a reaction that are taken back while offline are never sent", async (t) => {
  const { list, conn, conns, tick, shown } = await listed(t);
  conn.socket.terminate();
  await tick();
  list.send("reaction", "like", { about: "m-1" });
  list.send("message", "oops");
  list.send("message", "stays");
  const deleted = [list.items[0].related[0], list.items[1]].map((item) => list.delete(item));
  assert.deepEqual(shown(), [1, "stays"]);
  await Promise.all(deleted);
  await tick(1_000);
  assert.deepEqual([shown(), published(conns[1]), conns[1].all("delete")], [[1, "stays"], ["stays"], []]);
});

test("a message that is taken back on its way is not repeated after a refusal", async (t) => {
  const { list, conn, tick, shown } = await listed(t);
  list.send("message", "oops");
  const deleted = list.delete(list.items[1]);
  conn.error(conn.last("publish"), { code: "unavailable" });
  await deleted;
  await tick(5_000);
  assert.deepEqual([shown(), published(conn)], [[1], ["oops"]]);
});

/** Takes back a message whose answer is lost. The next connection has asked for the history. */
async function takenBackInDoubt(t, waitMs) {
  const it = await listed(t);
  const { fake, list, conn, conns, tick } = it;
  list.send("message", "oops");
  const { key } = conn.last("publish").payload;
  const sent = { type: "message", from: "ada", payload: "oops", ts: Date.now(), mid: `m-${key}`, key };
  fake.answers.delete("welcome");
  if (waitMs) conn.socket.terminate();
  await tick(waitMs);
  const deleted = outcome(list.delete(list.items[1]));
  assert.deepEqual(it.shown(), [1]);
  conn.socket.terminate();
  fake.answers.add("welcome").add("publish");
  await tick(40_000);
  const next = conns.at(-1);
  const answer = async (messages) => {
    for (const request of next.all("history")) next.reply(request, { messages });
    await tick();
    return [deleted.is, published(next), next.all("delete").map(({ payload }) => payload.mid)];
  };
  return { ...it, next, sent, answer };
}

test("a message that is taken back on a dead line is not sent again, and deleted if it arrives late", async (t) => {
  const { next, sent, answer } = await takenBackInDoubt(t, 0);
  assert.deepEqual(await answer([{ ...sent, mid: "same text", key: "other" }]), ["resolved", [], []]);
  next.send("message", "oops", { ...sent, channel: "room" });
  assert.deepEqual(await answer([]), ["resolved", [], [sent.mid]]);
});

test("a message that is taken back is deleted if it has arrived, although the reply was lost long ago", async (t) => {
  const { sent, answer } = await takenBackInDoubt(t, 101_000);
  assert.deepEqual(await answer([sent]), ["resolved", [], [sent.mid]]);
});

test("taking back fails if the history has no keys", async (t) => {
  const { sent, answer } = await takenBackInDoubt(t, 0);
  assert.deepEqual(await answer([{ ...sent, key: undefined }]), ["too_late", [], []]);
});

test("taking back fails if no gateway can tell whether the message has arrived", async (t) => {
  const { fake, list, conn, tick } = await listed(t);
  list.send("message", "oops");
  const deleted = outcome(list.delete(list.items[1]));
  fake.answers.delete("welcome");
  conn.socket.terminate();
  await tick(101_000);
  assert.equal(deleted.is, "too_late");
});

test("a leave that follows a join with data is not undone", async (t) => {
  const { room, tick } = await simulateJoined(t);
  const joined = outcome(room.join({ data: "away" }));
  await room.leave();
  await tick();
  assert.deepEqual([joined.is, room.state], ["not_joined", "left"]);
});

test("only an inbox with whileHidden stays up to date in a hidden page", async (t) => {
  const { client, conn } = await simulateJoined(t);
  globalThis.document = { hidden: true };
  t.after(() => delete globalThis.document);
  const inboxes = [new Inbox(client, { limit: 1 }), new Inbox(client, { limit: 2, whileHidden: true })];
  assert.deepEqual(conn.all("inbox").map(({ payload }) => payload.limit), [2]);
  for (const inbox of inboxes) inbox.close();
});

test("an edit that is too deep for JSON.stringify is delivered", async (t) => {
  const { room, conn, tick } = await simulateJoined(t);
  const revisions = [];
  room.on("starling:edited", ({ rev }) => revisions.push(rev));
  const deep = "[".repeat(9_990) + "]".repeat(9_990);
  conn.socket.send(`{"type":"starling:edited","payload":{"channel":"room","mid":"m-1","rev":1,"payload":${deep}}}`);
  await tick();
  assert.deepEqual(revisions, [1]);
});
