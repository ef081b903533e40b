// Nothing of one member reaches the next one, with a real gateway.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { Starling } from "@starling/client";
import { Backend } from "@starling/client/backend";
import { MessageList } from "@starling/client/messages";
import { WebSocket } from "ws";
import { Gateways, KEY, sign, withTokens } from "./lib/gateways.mjs";
import { storageIn } from "./lib/tab.mjs";
import { until } from "./lib/until.mjs";

let gateways, backend, count = 0;
before(async () => {
  gateways = await Gateways.start(1, ["--set", 'history.rules=[{channels: ["*"]}]'], withTokens);
  backend = new Backend({ url: `http://127.0.0.1:${gateways.list[0].client}`, key: KEY });
});
after(() => gateways.stop());

/** Ann has written in a room that only she may read, and in an open one. */
async function signedIn(t) {
  const [ann, ben, secret, open] = ["ann", "ben", "secret", "open"].map((name) => `${name}-${++count}`);
  const it = { ann, ben, user: ann, tokens: 0, resets: 0, sockets: [] };
  const getToken = () => {
    it.tokens += 1;
    const token = sign(it.user, 600, { channels: it.user === ann ? [secret, open] : [open] });
    return it.route ? it.route(token) : token;
  };
  class Socket extends WebSocket {
    constructor(...args) {
      super(...args);
      it.sockets.push(this);
    }
  }
  const client = new Starling(gateways.url, { getToken, WebSocket: Socket, backoff: { firstMs: 20, maxMs: 50 } });
  t.after(() => client.close());
  client.on("error", () => {});
  client.on("reset", () => { it.resets += 1; });
  const rooms = [secret, open].map((name) => client.channel(name));
  const lists = rooms.map((room) => new MessageList(room));
  await Promise.all(rooms.map((room) => room.join({ data: "Ann's status" })));
  for (const list of lists) list.send("message", "by ann");
  await until(() => lists.every(({ items }) => items[0]?.status === "sent"), "Ann's messages");
  const stored = async () => (await backend.history(open)).messages
    .map(({ from, payload }) => `${from.slice(0, 3)}: ${payload}`);
  return Object.assign(it, { client, rooms, lists, stored });
}

for (const waits of [true, false]) {
  test(`after close(), the client is whoever is signed in, ${waits ? "a second later" : "at once"}`, async (t) => {
    const it = await signedIn(t);
    const { client, rooms: [, room], lists } = it;
    const closed = client.close();
    assert.deepEqual([lists[0].items, lists[1].items, it.resets], [[], [], 1]);
    if (waits) await closed;
    it.user = it.ben;
    void room.join();
    await room.publish("message", "by ben");
    assert.deepEqual(await it.stored(), ["ann: by ann", "ben: by ben"]);
    await until(() => lists[1].items.length === 2, "the history");
    assert.deepEqual([lists[1].items.map(({ own }) => own), lists[0].items], [[false, true], []]);
  });
}

for (const [how, change] of [
  ["on the open connection", (it) => backend.renew(it.ann)],
  ["after a refusal", (it) => {
    const socket = it.sockets.at(-1);
    socket.emit("close", 4001, Buffer.from("expired"));
    socket.terminate();
    it.lists[1].send("message", "queued by ann");
  }],
]) {
  test(`a token for another member ${how} ends everything of the previous one`, async (t) => {
    const it = await signedIn(t);
    const { client, rooms: [secret, room], lists } = it;
    it.user = it.ben;
    await change(it);
    await until(() => client.status.memberId === it.ben && secret.state === "refused", "Ben's connection");
    await room.publish("message", "by ben", { except: "none" });
    assert.deepEqual(await it.stored(), ["ann: by ann", "ben: by ben"]);
    await until(() => !lists[1].loading && lists[1].items.length === 2, "the history");
    assert.deepEqual(lists[1].items.map(({ own }) => own), [false, true]);
    assert.deepEqual([lists[0].items, room.presence.data.get(it.ben)], [[], undefined]);
    assert.deepEqual([it.resets, it.tokens], [1, 2]);
  });
}

test("messages that were not sent before close() come back only to their author, as failed", async (t) => {
  const it = await signedIn(t);
  const { client, rooms: [, room], lists: [, list] } = it;
  it.sockets.at(-1).terminate();
  list.send("message", "late");
  await client.close();
  await room.join();
  await until(() => !list.loading, "the history");
  assert.deepEqual(list.items.map(({ payload, status }) => `${payload} ${status}`), ["by ann sent", "late failed"]);
  await client.close();
  it.user = it.ben;
  await room.join();
  await until(() => !list.loading, "the history");
  assert.deepEqual(list.items.map(({ payload }) => payload), ["by ann"]);
});

for (const [how, stop] of [["closed", (it) => it.client.close()], ["failed", (it) => backend.disconnect(it.ann)]]) {
  test(`what is written while the client is ${how} is not shown to the next member`, async (t) => {
    const it = await signedIn(t);
    const { client, rooms: [, room], lists: [, list] } = it;
    await stop(it);
    await until(() => client.status.phase === how, how);
    list.send("message", "late");
    await until(() => list.items.at(-1).status === "failed", "the failure");
    it.user = it.ben;
    void room.join();
    list.send("message", "by ben");
    await until(() => list.items.length === 2 && list.items[1].status === "sent", "the messages");
    assert.deepEqual([await it.stored(), it.resets], [["ann: by ann", "ben: by ben"], 1]);
  });
}

for (const [when, before] of Object.entries({
  "without a close()": () => {},
  "although a join has connected again after close()": ({ client, rooms }) => client.close().then(() => rooms[1].join()),
  "although the previous member's token is on its way": async (it) => {
    await it.client.close();
    const { tokens } = it;
    void it.rooms[1].join();
    while (it.tokens === tokens) await undefined;
  },
})) {
  test(`from connect() on, the client is whoever is signed in, ${when}`, async (t) => {
    const it = await signedIn(t);
    const { client, rooms: [, room], lists: [, list] } = it;
    await before(it);
    it.user = it.ben;
    client.connect();
    list.send("message", "sent by ben");
    await room.publish("message", "by ben", { except: "none" });
    assert.deepEqual(await it.stored(), ["ann: by ann", "ben: sent by ben", "ben: by ben"]);
    await until(() => !list.loading && list.items.length === 3, "the history");
    assert.deepEqual(list.items.map(({ own, status }) => [own, status]), [false, true, true].map((own) => [own, "sent"]));
    await client.close();
    it.user = it.ann;
    await room.join();
    await until(() => !list.loading, "the history");
    assert.equal(list.items.length, 3, "Ann gets nothing of Ben's as unsent");
  });
}

test("connect() as the same member loses nothing", async (t) => {
  const it = await signedIn(t);
  const before = it.rooms[1].publish("message", "before");
  it.client.connect();
  const signal = it.rooms[1].publish("cursor", 1, { store: false });
  await Promise.all([before, signal, it.rooms[1].publish("message", "after")]);
  assert.deepEqual([await it.stored(), it.resets], [["ann: by ann", "ann: before", "ann: after"], 0]);
});

for (const [how, route] of [["fails", () => Promise.reject(new Error("offline"))], ["returns a word", () => "Unauthorized"]]) {
  for (const state of ["online", "offline"]) {
    test(`connect() of an ${state} client loses nothing while getToken ${how}`, async (t) => {
      const it = await signedIn(t);
      it.route = route;
      if (state === "offline") it.sockets.at(-1).terminate();
      it.client.connect();
      await it.rooms[1].publish("message", "after");
      assert.deepEqual([await it.stored(), it.resets], [["ann: by ann", "ann: after"], 0]);
    });
  }

  test(`if getToken ${how} after connect(), the next message waits for another answer`, async (t) => {
    const it = await signedIn(t);
    const { client, lists: [, list] } = it;
    Object.assign(it, { user: it.ben, route });
    client.connect();
    await until(() => it.tokens > 1 && !client.status.moving, "the failure");
    it.route = undefined;
    list.send("message", "by ben");
    await until(() => list.items.length === 2 && list.items[1].status === "sent", "the messages");
    assert.deepEqual(await it.stored(), ["ann: by ann", "ben: by ben"]);
  });
}

test("after connect(), a join and typing wait until it is known who is signed in", async (t) => {
  const it = await signedIn(t);
  const { client, rooms: [secret, room] } = it;
  await room.leave();
  const sent = it.sockets.map((socket) => t.mock.method(socket, "send"));
  const moved = () => it.sockets.length > 1 && secret.state === "joined" && client.status.moving;
  Object.assign(it, { user: it.ben, route: (token) => until(moved, "the move").then(() => token) });
  client.connect();
  secret.typing.start();
  await room.join({ data: "Ben's status" });
  assert.equal(client.status.memberId, it.ben);
  await until(() => room.presence.data.get(it.ben) === "Ben's status", "Ben's data");
  assert.deepEqual(sent[0].mock.calls.filter(({ arguments: [text] }) => /"join"|"typing":true/.test(text)), []);
});

test("a late token of the previous member does not bring that member back", async (t) => {
  const it = await signedIn(t);
  const { client, rooms: [, room] } = it;
  let answer;
  it.route = (token) => new Promise((resolve) => { answer = () => resolve(token); });
  client.connect();
  await until(() => answer, "the call");
  Object.assign(it, { user: it.ben, route: undefined });
  client.connect();
  await room.publish("message", "first");
  answer();
  it.sockets.at(-1).terminate();
  await room.publish("message", "second");
  assert.deepEqual([await it.stored(), it.resets], [["ann: by ann", "ben: first", "ben: second"], 1]);
});

for (const [when, signOut, signIn] of [
  ["between connect() and close()", () => {}, ({ client }) => client.connect()],
  ["before the next member is known", ({ client }) => client.close(), ({ rooms }) => void rooms[1].join()],
]) {
  test(`what is written ${when} does not come back to the previous member`, async (t) => {
    const it = await signedIn(t);
    const { client, rooms: [, room], lists: [, list] } = it;
    await signOut(it);
    it.user = it.ben;
    signIn(it);
    list.send("message", "by ben");
    await client.close();
    it.user = it.ann;
    await room.join();
    await until(() => !list.loading, "the history");
    assert.deepEqual(list.items.map(({ payload }) => payload), ["by ann"]);
  });
}

test("what follows a sign-in is the new member's, although connect() is called again before the token comes", async (t) => {
  const it = await signedIn(t);
  const { client, rooms: [, room], lists: [, list] } = it;
  await room.leave();
  Object.assign(it, { user: it.ben, route: (token) => {
    it.route = undefined;
    client.connect();
    return token;
  } });
  client.connect();
  void room.join({ data: "Ben's status" });
  list.send("message", "by ben");
  await room.publish("message", "last");
  assert.deepEqual(await it.stored(), ["ann: by ann", "ben: by ben", "ben: last"]);
  await until(() => room.presence.data.get(it.ben) === "Ben's status", "Ben's data");
});

test("what is written between a focus and a sign-in is not sent as the new member", async (t) => {
  const it = await signedIn(t);
  const { client, rooms: [, room] } = it;
  client.connect();
  const failed = assert.rejects(room.publish("message", "after the focus"), { code: "closed" });
  it.user = it.ben;
  client.connect();
  await Promise.all([failed, room.publish("message", "by ben")]);
  assert.deepEqual(await it.stored(), ["ann: by ann", "ben: by ben"]);
});

for (const connects of [1, 2]) {
  for (const speed of ["quick", "slow"]) {
    test(`what is written before a ${speed} first token is not the next member's, with ${connects} connects`, async (t) => {
      const it = await signedIn(t);
      const { client, rooms: [, room] } = it;
      await client.close();
      const first = it.tokens + 1;
      const late = (token) => until(() => it.tokens > first, "a later call").then(() => token);
      it.route = (token) => (speed === "slow" && it.tokens === first ? late(token) : token);
      void room.join();
      if (connects > 1) client.connect();
      const byAnn = room.publish("message", "first").catch(() => {});
      it.user = it.ben;
      client.connect();
      await Promise.all([byAnn, room.publish("message", "by ben")]);
      assert.deepEqual((await it.stored()).filter((line) => line.startsWith("ben")), ["ben: by ben"]);
    });
  }
}

test("after a sign-in, reads and data are the new member's, and changes of shown messages fail", async (t) => {
  const it = await signedIn(t);
  const { client, rooms: [, room], lists: [, list] } = it;
  it.user = it.ben;
  client.connect();
  const [{ unread }, { messages }] = await Promise.all([
    client.unread([room.name]), room.history(), room.join({ data: "Ben's status" }),
    assert.rejects(room.markRead(list.items[0].mid), { code: "closed" }),
  ]);
  assert.deepEqual([unread[room.name], messages.length, room.presence.data.get(it.ben)], [1, 1, "Ben's status"]);
});

test("a message of the new member that fails has nothing of the previous one", async (t) => {
  const it = await signedIn(t);
  const { client, lists: [secret] } = it;
  it.user = it.ben;
  client.connect();
  secret.send("message", "by ben");
  const shown = [];
  client.on("reset", () => secret.on("change", () => shown.push(...secret.items)));
  await until(() => secret.items[0].status === "failed", "the refusal");
  assert.deepEqual(new Set(shown.map(({ from, info, payload }) => `${from} ${info} ${payload}`)), new Set([" undefined by ben"]));
});

test("a failed message that is retried after a sign-in stays that of its author", async (t) => {
  const it = await signedIn(t);
  const { client, rooms: [, room], lists: [, list] } = it;
  await room.leave();
  list.send("message", "failed");
  await until(() => list.items.at(-1).status === "failed", "the failure");
  await room.join();
  it.user = it.ben;
  client.connect();
  list.retry(list.items.at(-1));
  await room.publish("message", "by ben");
  assert.deepEqual(await it.stored(), ["ann: by ann", "ben: by ben"]);
  assert.deepEqual(list.items.filter(({ payload }) => payload === "failed"), []);
});

test("a message from before a reload is not sent as a member who has just signed in", async (t) => {
  const it = await signedIn(t);
  const { client, rooms: [, { name }] } = it;
  const item = { key: "k", type: "message", payload: "unsent", ts: Date.now(), status: "sending" };
  const items = {};
  await client.close();
  const storage = storageIn(() => items);
  const reloaded = new Starling(gateways.url, { getToken: () => sign(it.user, 600), WebSocket, storage });
  await reloaded.getDevice().set(it.ann, `unsent ${item.ts} k ${name}`, JSON.stringify({ item }));
  t.after(() => reloaded.close());
  const room = reloaded.channel(name);
  await room.join();
  Object.assign(it, { user: it.ben, isShown: false });
  const list = new MessageList(room);
  list.on("change", () => (it.isShown ||= list.items.some(({ payload }) => payload === "unsent")));
  reloaded.connect();
  await room.publish("message", "by ben");
  assert.deepEqual([it.isShown, await it.stored()], [true, ["ann: by ann", "ben: by ben"]]);
});

test("taking back a message that has arrived fails if another member signs in", async (t) => {
  const it = await signedIn(t);
  const { client, lists: [, list], sockets: [socket] } = it;
  socket.pause();
  t.after(() => socket.terminate());
  list.send("message", "oops");
  await until(async () => (await it.stored()).length === 2, "the message");
  const deleted = list.delete(list.items[1]);
  it.user = it.ben;
  client.connect();
  await assert.rejects(deleted, { code: "too_late" });
});

test("close() ends as closed although the backend disconnects the member, or a listener closes again", async (t) => {
  const it = await signedIn(t);
  const { client, sockets: [socket] } = it;
  client.on("reset", () => it.resets < 10 && void client.close());
  const closed = client.close();
  socket.emit("close", 1008, Buffer.from("signed out"));
  socket.terminate();
  await closed;
  assert.deepEqual([client.status.phase, client.status.error, it.resets], ["closed", null, 1]);
});

test("a forbidden join ends although each token names another member", async (t) => {
  let tokens = 0;
  const getToken = () => sign(`visitor-${++tokens}`, 600, { channels: ["lobby"] });
  const client = new Starling(gateways.url, { getToken, WebSocket });
  t.after(() => client.close());
  client.on("error", () => {});
  await assert.rejects(client.channel("private").join(), { code: "forbidden" });
  assert.equal(tokens, 2);
});
