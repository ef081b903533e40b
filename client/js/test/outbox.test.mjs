// Ordered messages are sent in order, once, and as their author, however long that takes.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { MessageList } from "@starling/client/messages";
import { outboxOf } from "@starling/client/sharing";
import { reactive } from "@vue/reactivity";
import { dice } from "./lib/script.mjs";
import { openTab, storageIn } from "./lib/tab.mjs";

const LONG = { skip: Boolean(process.env.SHORT) };

const HOUR = 3_600_000;
const RELEASED = JSON.parse(readFileSync(new URL("lib/released-storage.json", import.meta.url), "utf8"));
const shown = ({ items }) => items.map(({ payload, status }) => `${payload} ${status}`);
const inRoom = (...texts) => texts.map((text) => `ada room ${text}`);

/** Opens a list in a new page, or with another client. */
async function open(tab, { client = tab.load(), name = "room", ordered = true } = {}) {
  const room = client.channel(name);
  const list = new MessageList(room, { ordered });
  room.join().catch(() => {});
  await tab.tick(10);
  const say = (...texts) => texts.forEach((text) => list.send("message", text));
  return { client, room, list, say };
}

async function online(tab) {
  tab.gateway.line = "online";
  await tab.tick(60_000);
}

/** Says something while the line is in a state, and then cuts it. */
async function lose(tab, line, say) {
  tab.gateway.line = line;
  say();
  await tab.tick(10);
  tab.gateway.cut();
}

for (const line of ["offline", "dead", "deaf"]) {
  for (const [awayMs, reloads] of [[1_000, 0], [1_000, 1], [HOUR, 0], [HOUR, 2]]) {
    test(`all arrive once and in order: ${line} at first, away for ${awayMs} ms, ${reloads} reloads`, async (t) => {
      const tab = openTab(t);
      let page = await open(tab);
      page.say("ok");
      await tab.tick(10);
      if (line === "offline") tab.gateway.cut();
      await lose(tab, line, () => page.say("ok", "two", "ok"));
      await tab.tick(awayMs);
      for (let i = 0; i < reloads; i++) page = await open(tab);
      page.say("last");
      await online(tab);
      // After a reload, the first "ok" could be the second, whose answer was lost.
      const isInDoubt = line === "dead" && reloads > 0 && awayMs === HOUR;
      const texts = isInDoubt ? ["ok", "two", "ok", "last"] : ["ok", "ok", "two", "ok", "last"];
      assert.deepEqual(tab.gateway.stored, inRoom(...texts));
      assert.deepEqual(shown(page.list), [...texts.map((text) => `${text} sent`), ...isInDoubt ? ["ok failed"] : []]);
      assert.equal(Object.keys(tab.storage).length, isInDoubt ? 1 : 0);
    });
  }
}

test("no sequence of failures, reloads and sign-ins doubles, reorders or misattributes a message", LONG, async (t) => {
  const tab = openTab(t);
  for (let seed = 1; seed <= 30; seed++) {
    const { pick } = dice(seed);
    Object.assign(tab, { storage: {}, session: "ada" });
    Object.assign(tab.gateway, { events: [], line: "online" });
    let page = await open(tab);
    const written = [];
    const say = () => page.say(written[written.push(`${tab.session}-${written.length}`) - 1]);
    const signIn = () => {
      tab.session = pick(["ada", "ben"]);
      page.client.connect();
    };
    const steps = [
      say, say, say, () => lose(tab, pick(["dead", "deaf"]), say), () => online(tab),
      () => tab.tick(pick([1, 5_000, 99_000, 200_000])), async () => (page = await tab.tick().then(() => open(tab))),
      ...seed % 2 ? [async () => { signIn(); say(); await tab.tick(15_000); }] : [],
    ];
    for (let i = 0; i < 25; i++) await pick(steps)();
    await online(tab);
    const sent = tab.gateway.events.map(({ payload }) => payload);
    assert.deepEqual(sent, seed % 2 ? written.filter((text) => sent.includes(text)) : written, `seed ${seed}`);
    for (const { from, payload } of tab.gateway.events) assert.ok(payload.startsWith(from), `seed ${seed}`);
  }
});

test("after disconnect(), what the next member writes is theirs, also without a gateway", async (t) => {
  const tab = openTab(t);
  const { client, say } = await open(tab);
  tab.gateway.cut();
  client.disconnect();
  tab.session = "ben";
  say("by ben");
  await tab.tick(10_000);
  assert.deepEqual(Object.keys(tab.storage), ['starling ["ben","room"]']);
  await online(tab);
  assert.deepEqual(tab.gateway.stored, ["ben room by ben"]);
});

test("a copy of a tab does not send what was sent or taken back, also after the tabs' notes have expired", async (t) => {
  const tab = openTab(t);
  const notes = {};
  globalThis.localStorage = storageIn(() => notes);
  t.after(() => delete globalThis.localStorage);
  const { say, list } = await open(tab);
  tab.gateway.cut();
  await tab.tick();
  say("one", "oops");
  await tab.tick();
  const copy = { ...tab.storage };
  await list.delete(list.items[1]);
  await online(tab);
  const loadCopy = async () => {
    tab.storage = { ...copy };
    return shown((await open(tab)).list);
  };
  await tab.tick(HOUR);
  assert.deepEqual([await loadCopy(), Object.keys(notes).length], [["one sent"], 2]);
  assert.doesNotMatch(JSON.stringify(notes), /"one"|oops|"ada"/);
  const { now } = Date;
  Date.now = () => now() + 8 * 24 * HOUR;
  const late = await loadCopy();
  Date.now = now;
  assert.deepEqual([late, tab.gateway.stored], [["one sent", "one failed", "oops failed"], inRoom("one")]);
});

test("with a full localStorage, a copy of a tab sends only what the history lacks", async (t) => {
  const tab = openTab(t);
  const setItem = () => { throw new DOMException("full", "QuotaExceededError"); };
  globalThis.localStorage = { ...storageIn(() => ({})), setItem };
  t.after(() => delete globalThis.localStorage);
  const { say } = await open(tab);
  tab.gateway.cut();
  await tab.tick();
  say("one");
  await tab.tick(HOUR);
  const copy = { ...tab.storage };
  await online(tab);
  assert.deepEqual(tab.gateway.stored, inRoom("one"));
  await tab.tick(HOUR);
  tab.storage = copy;
  const { list } = await open(tab);
  assert.deepEqual([shown(list), tab.gateway.stored], [["one sent", "one failed"], inRoom("one")]);
  list.retry(list.items[1]);
  await tab.tick();
  assert.deepEqual(tab.gateway.stored, inRoom("one", "one"));
});

test("without the option, a message fails after 100 s, and stays so after a reload with an outbox", async (t) => {
  const tab = openTab(t);
  const before = await open(tab, { ordered: false });
  await lose(tab, "dead", () => before.say("one"));
  await tab.tick(100_000);
  assert.deepEqual(shown(before.list), ["one failed"]);
  const { list } = await open(tab);
  await online(tab);
  assert.deepEqual([shown(list), tab.gateway.stored], [["one failed"], []]);
});

test("a device that has slept does not repeat what has arrived, although its timers have stood still", async (t) => {
  const tab = openTab(t);
  const { say, list } = await open(tab);
  await lose(tab, "deaf", () => say("one", "two"));
  const { now } = Date;
  Date.now = () => now() + HOUR;
  await online(tab);
  Date.now = now;
  assert.deepEqual([tab.gateway.stored, shown(list)], [inRoom("one", "two"), ["one sent", "two sent"]]);
});

for (const [why, doubt] of [
  ["there is no history", (gateway) => (gateway.hasHistory = false)],
  ["it was edited", ({ events }) => Object.assign(events[0], { rev: 1, payload: "edited" })],
  ["it was deleted", ({ events }) => Object.assign(events[0], { deleted: true, payload: null })],
]) {
  test(`only the user repeats a message whose answer was lost if ${why}`, async (t) => {
    const tab = openTab(t);
    const { say, list } = await open(tab);
    await lose(tab, "deaf", () => say("one", "two"));
    await tab.tick(HOUR);
    doubt(tab.gateway);
    await online(tab);
    assert.deepEqual([tab.gateway.events.length, shown(list).slice(-2)], [2, ["two sent", "one failed"]]);
    list.retry(list.items.at(-1));
    await tab.tick(10);
    assert.equal(tab.gateway.stored.at(-1), "ada room one");
  });
}

test("a message whose event has arrived is shown once if the reloaded list lacks it", async (t) => {
  const tab = openTab(t);
  const { say, list } = await open(tab);
  t.mock.method(tab.gateway.conns[0], "reply", () => {});
  say("one");
  await tab.tick();
  assert.deepEqual(shown(list), ["one sent"]);
  tab.gateway.cut();
  Object.assign(tab.gateway, { events: [{}], publishMs: 10 });
  await online(tab);
  assert.deepEqual(list.items.map(({ mid }) => mid), ["m-1"]);
});

test("a refused message holds no other back, and one that is taken back is not sent or deleted", async (t) => {
  const tab = openTab(t);
  const { say, list, client } = await open(tab);
  const sent = [];
  outboxOf(client).on("sent", ({ channel, payload, mid }) => sent.push(`${channel} ${payload} ${mid}`));
  await lose(tab, "deaf", () => say("arrived", "rude", "oops", "fine"));
  const taken = [0, 2].map((index) => list.items[index]).map(list.delete);
  await online(tab);
  await Promise.all(taken);
  assert.deepEqual([tab.gateway.stored, sent], [inRoom("fine"), ["room fine m-1"]]);
  assert.equal(outboxOf(client).items[0].error.code, "rejected");
  list.discard(list.items.at(-1));
  assert.deepEqual([outboxOf(client).items, tab.storage], [[], {}]);
});

test("each list shows a message once, with the same key, from its first moment", async (t) => {
  const tab = openTab(t);
  const { client, room, list } = await open(tab);
  const seen = new Set();
  for (const one of [list, new MessageList(room)]) one.on("change", () => seen.add(`${one.items.map(({ key }) => key)}`));
  await tab.tick();
  seen.clear();
  const key = outboxOf(client).send("room", "message", "one");
  await tab.tick();
  assert.deepEqual([[...seen], shown(list)], [[key], ["one sent"]]);
});

test("all rooms are sent after a reload, and only those that the program has not joined are left", async (t) => {
  const tab = openTab(t);
  const before = await open(tab);
  tab.gateway.cut();
  before.say("left");
  before.list.close();
  await before.room.leave();
  for (const name of ["other", "wanted"]) outboxOf(before.client).send(name, "message", name);
  const { client } = await open(tab, { name: "third" });
  await tab.tick(5_000);
  assert.equal(client.channel("wanted").state, "joining");
  void client.channel("wanted").join();
  await online(tab);
  assert.deepEqual(tab.gateway.stored.sort(), ["ada other other", "ada room left", "ada wanted wanted"]);
  assert.deepEqual(["room", "other", "wanted"].map((name) => client.channel(name).state), ["left", "left", "joined"]);
});

test("a message is sent after its list is closed and its channel left", async (t) => {
  const tab = openTab(t);
  const { say, list, room } = await open(tab);
  await lose(tab, "dead", () => say("one", "two"));
  list.close();
  await room.leave();
  await online(tab);
  assert.deepEqual([tab.gateway.stored, room.state], [inRoom("one", "two"), "left"]);
});

test("the messages of a member who was removed fail, and a later invitation does not send them", async (t) => {
  const tab = openTab(t);
  const before = await open(tab);
  await lose(tab, "dead", () => before.say("one", "two"));
  tab.gateway.closed.add("room");
  await online(tab);
  tab.gateway.closed.clear();
  const { list } = await open(tab);
  assert.deepEqual([shown(list), tab.gateway.stored], [["one failed", "two failed"], []]);
  list.items.forEach(list.retry);
  await tab.tick(10);
  assert.deepEqual(tab.gateway.stored, inRoom("one", "two"));
});

test("later messages wait for prepare, unless it fails or they are in another thread", async (t) => {
  const tab = openTab(t);
  const { list, say } = await open(tab);
  let settle;
  list.send("message", "photo", { prepare: () => new Promise((...both) => (settle = both)) });
  say("nice?");
  list.send("message", "reply", { about: "m-9" });
  await tab.tick(HOUR);
  assert.deepEqual([shown(list), tab.gateway.stored], [["photo sending", "nice? sending"], inRoom("reply")]);
  settle[1](new Error("too large"));
  await tab.tick();
  assert.deepEqual(shown(list), ["nice? sent", "photo failed"]);
  assert.deepEqual([list.items[1].error.code, list.items[1].error.cause.message], ["unprepared", "too large"]);
  list.retry(list.items[1]);
  say("again");
  await tab.tick();
  settle[0]("photo.png");
  await tab.tick();
  assert.deepEqual(tab.gateway.stored, inRoom("reply", "nice?", "photo.png", "again"));

  list.send("message", "film", { prepare: () => new Promise(() => {}) });
  say("after");
  assert.deepEqual(shown((await open(tab)).list).slice(-2), ["after sent", "film failed"]);
});

for (const [how, change] of [
  ["a sign-out", async (tab, page) => { void page.client.close(); await tab.tick(2_000); page.client.connect(); }],
  ["another token", (tab, page) => page.client.connect()],
  ["a reload", (tab) => open(tab)],
]) {
  test(`nothing of the previous member is sent or stored after ${how}`, async (t) => {
    const tab = openTab(t);
    const page = await open(tab);
    await lose(tab, "dead", () => page.say("secret", "secret, too"));
    outboxOf(page.client).send("other", "message", "secret");
    tab.session = "ben";
    await change(tab, page);
    await tab.tick(10_000);
    assert.deepEqual(tab.storage, {});
    await online(tab);
    assert.deepEqual(tab.gateway.stored, []);
  });
}

test("what is written before any token fails if somebody signs in, and the member is known offline", async (t) => {
  const tab = openTab(t);
  Object.defineProperty(tab, "session", { configurable: true, get: () => { throw new Error("expired"); } });
  const { say, list, client } = await open(tab);
  say("by somebody");
  await tab.tick(5_000);
  assert.equal(outboxOf(client).member, "");
  tab.gateway.cut();
  Object.defineProperty(tab, "session", { value: "ben" });
  client.connect();
  say("by ben");
  await tab.tick(30_000);
  assert.equal(outboxOf(client).member, "ben");
  await online(tab);
  assert.deepEqual([tab.gateway.stored, shown(list)], [["ben room by ben"], ["by ben sent", "by somebody failed"]]);
});

for (const next of ["ada", "ben"]) {
  test(`after the client has given up, the messages only go on for their author: ${next}`, async (t) => {
    const tab = openTab(t);
    const { say, client, room } = await open(tab);
    tab.gateway.line = "dead";
    say("one", "two");
    await tab.tick();
    tab.gateway.conns[0].socket.close(1008, "disconnected");
    await online(tab);
    assert.equal(client.status.phase, "failed");
    tab.session = next;
    void room.join();
    await online(tab);
    assert.deepEqual([tab.gateway.stored, tab.storage], [next === "ada" ? inRoom("one", "two") : [], {}]);
  });
}

for (const second of ["ada", "ben"]) {
  test(`two clients of a page, the second as ${second}, send each message once after a reload`, async (t) => {
    const tab = openTab(t);
    const both = async () => [await open(tab), await open(tab, { client: tab.add(second) })];
    const pages = await both();
    tab.gateway.cut();
    pages.forEach(({ say }, index) => say(`by ${index}`));
    await both();
    await both();
    await online(tab);
    assert.deepEqual(tab.gateway.stored.sort(), ["ada room by 0", `${second} room by 1`]);
    assert.equal(tab.gateway.conns.flatMap((conn) => conn.all("publish")).length, 2);
  });
}

test("a page that the Back button restores does not send what a later page has sent", async (t) => {
  const page = new EventTarget();
  globalThis.addEventListener = page.addEventListener.bind(page);
  t.after(() => ["document", "addEventListener"].forEach((name) => delete globalThis[name]));
  globalThis.document = Object.assign(new EventTarget(), { hidden: false });
  const tab = openTab(t);
  const { say, list } = await open(tab);
  tab.gateway.cut();
  await tab.tick();
  say("one");
  tab.storage = {};
  page.dispatchEvent(Object.assign(new Event("pageshow"), { persisted: true }));
  await online(tab);
  assert.deepEqual([tab.gateway.stored, shown(list)], [[], []]);
});

for (const [what, storage, expected] of [
  ["components", RELEASED.components, ["chat:1 First", "chat:1 Second", "chat:1 Third", "chat:2 Elsewhere"]],
  ["list", RELEASED.list, ["room one", "room two"]],
]) {
  test(`what the released ${what} saved is sent once, and only by its author`, async (t) => {
    const tab = openTab(t, storage);
    await tab.tick(HOUR);
    await open(tab, { name: "third" });
    await open(tab, { name: "third" });
    await online(tab);
    assert.deepEqual(tab.gateway.stored.toSorted((a, b) => a.slice(0, 10).localeCompare(b.slice(0, 10)))
      .map((line) => line.slice(4)), expected);
    Object.assign(tab, { storage: { ...storage }, session: "ben" });
    await open(tab);
    assert.equal(tab.gateway.events.length, expected.length);
    assert.doesNotMatch(JSON.stringify(tab.storage), /First|Second|one/);
  });
}

test("a list sends through a channel that a store has wrapped in a Proxy", async (t) => {
  const tab = openTab(t);
  const client = tab.load();
  (await open(tab, { client: { channel: (name) => reactive(client.channel(name)) } })).say("one");
  await tab.tick();
  assert.deepEqual(tab.gateway.stored, inRoom("one"));
});

test("nonsense in the storage costs no message", async (t) => {
  const tab = openTab(t, { "starling-ui": "{", "starling [": "1", 'starling ["ada","room"]': '[null,{"item":0},7]' });
  (await open(tab)).say("one");
  await tab.tick();
  assert.deepEqual(tab.gateway.stored, inRoom("one"));
});
