// Ordered messages are sent in order, once, and as their author, however long that takes.

import assert from "node:assert/strict";
import { test } from "node:test";
import { MessageList } from "@starling/client/messages";
import { outboxOf } from "@starling/client/sharing";
import { reactive } from "@vue/reactivity";
import { openTab } from "./lib/tab.mjs";

const HOUR = 3_600_000;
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

/** Runs a function after a time in which the timers have stood still. */
async function asleep(ms, run) {
  const { now } = Date;
  Date.now = () => now() + ms;
  await run().finally(() => (Date.now = now));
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
      const texts = ["ok", "ok", "two", "ok", "last"];
      assert.deepEqual(tab.gateway.stored, inRoom(...texts));
      assert.deepEqual([shown(page.list), tab.storage], [texts.map((text) => `${text} sent`), {}]);
    });
  }
}

test("after disconnect(), what the next member writes is theirs, also without a gateway", async (t) => {
  const tab = openTab(t);
  const { client, say } = await open(tab);
  tab.gateway.cut();
  client.disconnect();
  tab.session = "ben";
  say("by ben");
  await tab.tick(10_000);
  assert.match(Object.keys(tab.storage).join(), /^starling gateway\/ws \["ben","unsent [^,]+$/);
  await online(tab);
  assert.deepEqual(tab.gateway.stored, ["ben room by ben"]);
});

for (const [awayMs, member, expected] of [
  [23 * HOUR, "ada", ["one sent"]], [25 * HOUR, "ada", ["one failed"]], [169 * HOUR, "ada", ["one failed"]],
  [169 * HOUR, "ben", []],
]) {
  test(`a new tab of ${member} after ${awayMs / HOUR} hours has ${expected[0] ?? "nothing"}`, async (t) => {
    const tab = openTab(t);
    const { say } = await open(tab);
    tab.gateway.cut();
    await tab.tick();
    say("one");
    await tab.tick();
    Object.assign(tab, { released: {}, session: member }).gateway.line = "online";
    await asleep(awayMs, async () => {
      const { list } = await open(tab);
      assert.deepEqual(shown(list), expected);
      list.items.forEach(list.retry);
      await tab.tick(10);
    });
    assert.deepEqual([tab.gateway.stored, tab.storage], [expected.length > 0 ? inRoom("one") : [], {}]);
  });
}

for (const awayMs of [HOUR - 60_000, 8 * HOUR]) {
  test(`a message returns with its member ${awayMs} ms after the session`, async (t) => {
    const tab = openTab(t);
    const { say, list, client, room } = await open(tab);
    await lose(tab, "dead", () => say("one"));
    tab.session = null;
    client.connect();
    await tab.tick(100);
    assert.deepEqual([client.status.signedIn, shown(list)], [false, []]);
    const refused = assert.rejects(room.publish("message", "by nobody"), { code: "closed" });
    say("by nobody");
    await tab.tick(awayMs);
    tab.session = "ada";
    client.connect();
    await Promise.all([online(tab), refused]);
    assert.deepEqual([tab.gateway.stored, list.items.length, tab.storage], [inRoom("one"), 1, {}]);
  });
}

for (const [hours, member, left] of [[8, "ben", ["unsent-change 1", "ended"]], [169, "ada", ["unsent-change 1"]],
  [169, "ben", []]]) {
  test(`${member} leaves ${left.length} items of a waiting edit ${hours} hours after its session`, async (t) => {
    const tab = openTab(t);
    const items = { "unsent-change 1": "{}", "page room": "{}", ended: `${Date.now() - hours * HOUR}` };
    const keyOf = (name) => `starling gateway/ws ["ada","${name}"]`;
    for (const [name, value] of Object.entries(items)) window.localStorage.setItem(keyOf(name), value);
    tab.session = member;
    await open(tab);
    assert.deepEqual(Object.keys(tab.storage), left.map(keyOf));
  });
}

test("a disconnected client that learns of the session's end keeps its messages", async (t) => {
  const tab = openTab(t);
  const { say, client } = await open(tab);
  await lose(tab, "dead", () => say("one"));
  tab.session = null;
  client.connect();
  client.disconnect();
  await tab.tick(100);
  tab.session = "ada";
  client.connect();
  await online(tab);
  assert.deepEqual(tab.gateway.stored, inRoom("one"));
});

test("with the option member, another member's token is nobody's", async (t) => {
  const tab = openTab(t);
  tab.session = "ben";
  const { say, client } = await open(tab, { client: tab.load({ member: "ada" }) });
  say("one");
  await tab.tick(60_000);
  assert.deepEqual([client.status.signedIn, tab.gateway.conns.length], [false, 0]);
});

test("close() leaves the messages of other tabs, and signOut() erases them", async (t) => {
  const tab = openTab(t);
  const before = await open(tab);
  await lose(tab, "dead", () => before.say("first tab"));
  tab.released = {};
  const { say, client } = await open(tab);
  say("second tab");
  await tab.tick(10_000);
  void client.close();
  await tab.tick(2_000);
  assert.deepEqual(JSON.stringify(tab.storage).match(/\w+ tab/g), ["first tab"]);
  void client.signOut();
  await tab.tick(2_000);
  assert.deepEqual(tab.storage, {});
});

test("close() leaves the messages of the page's other clients", async (t) => {
  const tab = openTab(t);
  const { say } = await open(tab);
  await lose(tab, "dead", () => say("one"));
  await tab.tick(10_000);
  const { client, list } = await open(tab, { client: tab.add() });
  assert.deepEqual(shown(list), ["one sending"]);
  void client.close();
  await online(tab);
  assert.deepEqual(tab.gateway.stored, inRoom("one"));
});

test("close() erases the messages from before and after a reload, also after sessionStorage.clear()", async (t) => {
  const tab = openTab(t);
  const before = await open(tab);
  await lose(tab, "dead", () => before.say("one"));
  const { say, client } = await open(tab);
  say("two");
  await tab.tick(10_000);
  tab.released = {};
  void client.close();
  await tab.tick(2_000);
  assert.deepEqual(tab.storage, {});
});

for (const members of [["ben"], [undefined], [undefined, "ben"]]) {
  test(`before any token, the attribute member passes nothing on: ${JSON.stringify(members)}`, async (t) => {
    const tab = openTab(t);
    tab.session = undefined; // getToken fails
    const { say, client } = await open(tab, { client: tab.load({ member: "ada" }) });
    say("one");
    await tab.tick(1_000);
    tab.session = "ben";
    for (const member of members) client.expect(member);
    client.recheck();
    await online(tab);
    assert.deepEqual([client.status.memberId, tab.gateway.stored], ["ben", []]);
    assert.match(Object.keys(tab.storage).join(), /"ada","unsent/);
  });
}

const fail = () => Promise.reject(new Error("full"));
for (const [how, storage] of Object.entries({
  fails: { getItem: fail, setItem: fail, removeItem: fail },
  hangs: { getItem: () => new Promise(() => {}) },
  forgets: { getItem: async () => null, async setItem() {}, async removeItem() {} },
  "has nonsense": { getItem: async () => "{", async setItem() {}, async removeItem() {} },
})) {
  test(`a storage that ${how} costs no message`, async (t) => {
    const tab = openTab(t);
    const { say } = await open(tab, { client: tab.load({ storage }) });
    await lose(tab, "dead", () => say("one", "two"));
    await online(tab);
    assert.deepEqual(tab.gateway.stored, inRoom("one", "two"));
  });
}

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
  await asleep(HOUR, () => online(tab));
  assert.deepEqual([tab.gateway.stored, shown(list)], [inRoom("one", "two"), ["one sent", "two sent"]]);
});

for (const [why, change, texts] of [
  ["edited", ({ events }) => Object.assign(events[0], { rev: 1, payload: "edited" }), ["edited sent"]],
  ["deleted", ({ events }) => Object.assign(events[0], { deleted: true, payload: null }), ["null sent"]],
  ["followed by many", ({ events }) => Object.assign(events[0], { channel: "beyond the page" }), []],
]) {
  test(`a retry after hours does not bring back a message that was ${why}`, async (t) => {
    const tab = openTab(t);
    const { say, list } = await open(tab);
    await lose(tab, "deaf", () => say("one", "two"));
    change(tab.gateway);
    await asleep(23 * HOUR, () => online(tab));
    assert.deepEqual([tab.gateway.events.length, shown(list)], [2, [...texts, "two sent"]]);
  });
}

test("only the user repeats a message whose answer was lost if the channel is not kept", async (t) => {
  const tab = openTab(t);
  tab.gateway.isKept = false;
  const { say, list } = await open(tab);
  await lose(tab, "dead", () => say("one", "two"));
  await asleep(HOUR, async () => {
    await online(tab);
    const { error, unconfirmed } = list.items.at(-1);
    assert.deepEqual([shown(list), error.code, unconfirmed], [["two sent", "one failed"], "timeout", true]);
    list.retry(list.items.at(-1));
    await tab.tick(10);
  });
  assert.deepEqual([tab.gateway.stored, list.items.at(-1).unconfirmed], [inRoom("two", "one"), undefined]);
});

test("a page confirms a message that is too old for a retry", async (t) => {
  const tab = openTab(t);
  tab.gateway.isKept = false;
  const { say } = await open(tab);
  await lose(tab, "deaf", () => say("one"));
  await tab.tick(HOUR);
  const { list } = await open(tab);
  await online(tab);
  assert.deepEqual([shown(list), tab.gateway.stored], [["one sent"], inRoom("one")]);
});

for (const isKept of [true, false]) {
  test(`the user's retry after an hour ${isKept ? "is safe" : "may arrive twice without keep"}`, async (t) => {
    const tab = openTab(t);
    Object.assign(tab.gateway, { isKept, hasHistory: false });
    const { say, list } = await open(tab, { ordered: false });
    await lose(tab, "deaf", () => say("one"));
    await tab.tick();
    say("never tried");
    await tab.tick(HOUR);
    await online(tab);
    assert.deepEqual(list.items.map(({ unconfirmed }) => unconfirmed), [true, undefined]);
    list.retry(list.items[0]);
    await tab.tick(10);
    assert.deepEqual(tab.gateway.stored, isKept ? inRoom("one") : inRoom("one", "one"));
  });
}

for (const [ordered, reloads] of [[true, false], [true, true], [false, false], [false, true]]) {
  test(`what the database lacks survives a restart: ordered ${ordered}, reload ${reloads}`, async (t) => {
    const tab = openTab(t);
    const page = await open(tab, { ordered });
    let { list } = page;
    tab.gateway.database = "down";
    page.say("one", "typo", "oops", "four");
    await tab.tick(10);
    await Promise.all([list.edit(list.items[1], "two"), list.delete(list.items[2])]);
    await tab.tick(HOUR);
    assert.deepEqual([shown(list), outboxOf(page.client).items], [["one sent", "two sent", "null sent", "four sent"], []]);
    const repeats = tab.gateway.conns[0].all("publish").length;
    assert.ok(repeats > 100 && repeats < 250, `${repeats} attempts in an hour`);

    tab.gateway.restart();
    if (reloads) ({ list } = await open(tab, { ordered }));
    tab.gateway.database = "up";
    await online(tab);
    assert.deepEqual(tab.gateway.stored, inRoom("one", "two", "four"));
    assert.deepEqual([shown(list), tab.storage], [["one sent", "two sent", "four sent"], {}]);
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
  await tab.tick();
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
  await tab.tick();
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
  await tab.tick();
  const next = await open(tab);
  await tab.tick(8_000); // The page was killed, so its upload seems to go on for a moment.
  assert.deepEqual(shown(next.list).slice(-2), ["after sent", "film failed"]);
});

for (const [how, change] of [
  ["a sign-out", async (tab, page) => { void page.client.close(); await tab.tick(2_000); page.client.connect(); }],
  ["another token", (tab, page) => page.client.connect()],
  ["a reload", (tab) => open(tab)],
]) {
  test(`nothing of the previous member is sent or shown after ${how}`, async (t) => {
    const tab = openTab(t);
    const page = await open(tab);
    await lose(tab, "dead", () => page.say("secret", "secret, too"));
    outboxOf(page.client).send("other", "message", "secret");
    tab.session = "ben";
    await tab.tick();
    const { client } = (await change(tab, page)) ?? page;
    await tab.tick(10_000);
    assert.deepEqual(outboxOf(client).items, []);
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
    assert.deepEqual([tab.gateway.stored, outboxOf(client).items], [next === "ada" ? inRoom("one", "two") : [], []]);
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

test("what a page of ed88f1f2 has stored is sent once, also from a copy of its tab, and only by its author", async (t) => {
  const saved = (payload) => {
    const item = { key: payload, type: "message", from: "ada", own: true, ts: 1_800_001_000_000, status: "sending", payload };
    return { item, ordered: true, isDue: true };
  };
  const released = { 'starling ["ada","room"]': JSON.stringify([saved("one"), saved("two")]) };
  const tab = openTab(t);
  for (const [session, expected] of [["ben", []], ["ada", ["one", "two"]], ["ada", ["one", "two"]]]) {
    Object.assign(tab, { session, released: { ...released } });
    await open(tab, { name: "third" });
    await tab.tick(HOUR);
    assert.deepEqual([tab.gateway.stored, tab.storage], [inRoom(...expected), {}]);
  }
});

test("a list sends through a channel that a store has wrapped in a Proxy", async (t) => {
  const tab = openTab(t);
  const client = tab.load();
  (await open(tab, { client: { channel: (name) => reactive(client.channel(name)) } })).say("one");
  await tab.tick();
  assert.deepEqual(tab.gateway.stored, inRoom("one"));
});

test("nonsense in the storage costs no message", async (t) => {
  const tab = openTab(t, { "starling-ui": "{", "starling [": "1", 'starling ["ada","room"]': '[null,{"item":0},7]' });
  for (const name of ["[", "7", '["ada","unsent 1800001000000 k room"]']) {
    window.localStorage.setItem(`starling gateway/ws ${name}`, '{"item":0}');
  }
  (await open(tab)).say("one");
  await tab.tick();
  assert.deepEqual(tab.gateway.stored, inRoom("one"));
});
