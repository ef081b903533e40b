// Mentions: the inbox's sum, the list, and positions in threads. open-room.test.mjs has the entries of joined rooms.

import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { Starling } from "@starling/client";
import { Inbox } from "@starling/client/inbox";
import { Mentions } from "@starling/client/mentions";
import { MessageList } from "@starling/client/messages";
import { WebSocket } from "ws";
import { sign } from "./lib/gateways.mjs";
import { skip } from "./lib/postgres.mjs";
import { becomes, rooms } from "./lib/rooms.mjs";
import { outcome, simulate, simulateJoined } from "./lib/simulation.mjs";
import { until } from "./lib/until.mjs";

describe("with a real gateway", { skip, concurrency: true }, () => {
  const it = rooms([{ channels: ["plain"], keep: "24h" }, { channels: ["*"], keep: "24h", notify: true }]);

  /** A member of some rooms. sent returns the payloads of their requests of a type. */
  async function member(t, id, names) {
    for (const name of names) await it.backend.addMembership(name, id);
    const [frames, sockets, lists] = [[], [], []];
    class Socket extends WebSocket {
      send(text) {
        sockets[0] = this;
        frames.push(JSON.parse(text));
        super.send(text);
      }
    }
    let sub = id;
    const client = new Starling(it.gateways.url, { getToken: () => sign(sub, 600), WebSocket: Socket, backoff: { maxMs: 20 } });
    t.after(() => Promise.all([...lists, client].map((each) => each.close())));
    return {
      client, sockets,
      own: (list) => lists[lists.push(list) - 1],
      sent: (type) => frames.filter((frame) => frame.type === type).map(({ payload }) => payload),
      name: (channel, text, fields) => it.say(channel, { text, mentions: [{ id }] }, fields),
      signIn: (other) => {
        sub = other;
        client.connect();
      },
    };
  }
  const textOf = (list) => () => list.entries.map(({ payload, unread }) => payload.text + (unread ? "*" : "")).join(" ");

  test("the client and its channels say what they offer, also without a connection", async (t) => {
    const { client, sockets } = await member(t, "ann", []);
    const [plain, named] = [client.channel("plain"), client.channel("offers")];
    const offered = () => [client, plain, named].map((each) => each.offers("mentions"));
    assert.deepEqual(offered(), [false, false, false]);
    await Promise.all([plain.join(), named.join()]);
    assert.deepEqual([...offered(), client.offers("files")], [true, false, true, false]);
    const whileAway = new Promise((resolve) => named.onState(() => resolve(offered())));
    sockets[0].terminate();
    assert.deepEqual(await whileAway, [true, false, true]);
    await named.leave();
    assert.equal(named.offers("mentions"), false);
  });

  test("the inbox counts and shows the mentions in rooms on pages that are not loaded", async (t) => {
    const { client, own, name, sockets } = await member(t, "ben", ["ben-1", "ben-2", "ben-3", "ben-4"]);
    const roots = [];
    for (const i of [1, 2, 3, 4]) {
      const mid = await it.say(`ben-${i}`, {});
      const { ts } = (await it.backend.history(`ben-${i}`)).messages[0];
      roots.push(mid);
      await until(() => Date.now() > ts, "a later time");
    }
    const reply = await name("ben-1", "a", { about: roots[0] });
    const inbox = own(new Inbox(client, { limit: 1 }));
    const shown = () => inbox.entries.map(({ channel, mentions }) => `${channel}:${mentions}`).join(" ");
    await becomes(shown, "ben-4:0");
    await becomes(() => `${inbox.mentions} ${shown()}`, "1 ben-4:0 ben-1:1");
    assert.deepEqual(inbox.entries[1].threads, [roots[0]]);
    await inbox.mute("ben-2");
    for (const text of "bc") await name("ben-2", text, { about: roots[1] });
    await becomes(() => `${inbox.mentions} ${shown()}`, "3 ben-4:0 ben-2:2 ben-1:1");

    // They stay during a reconnect, and the pages don't grow by them.
    const seen = new Set();
    const stop = inbox.on("change", () => seen.add(shown()));
    const { connId } = client.status;
    sockets[0].terminate();
    await until(() => client.status.connId && client.status.connId !== connId, "a new connection");
    await client.channel("ben-1").markRead(reply, { about: roots[0] });
    await becomes(() => `${inbox.mentions} ${shown()}`, "2 ben-4:0 ben-2:2");
    stop();
    assert.deepEqual([...seen].filter((text) => !text.startsWith("ben-4:0 ben-2:2")), []);

    for (const want of ["ben-4:0 ben-3:0 ben-2:2", "ben-4:0 ben-3:0 ben-2:2", "ben-4:0 ben-3:0 ben-2:2 ben-1:0"]) {
      inbox.loadMore();
      await becomes(() => !inbox.loading && shown(), want);
    }
    await client.channel("ben-2").clearMentions();
    await becomes(() => inbox.mentions, 0);
    assert.deepEqual(inbox.entries.map(({ read }) => read), Array(4).fill(undefined));
  });

  for (const isJoined of [false, true]) {
    const id = isJoined ? "di" : "ed";
    test(`the list follows a room that is ${isJoined ? "joined" : "not joined"}`, async (t) => {
      const { client, own, name, sockets, signIn } = await member(t, id, [id]);
      const room = client.channel(id);
      if (isJoined) await room.join();
      const a = await name(id, "a");
      const list = own(new Mentions(client));
      // Sooner than the list would look again by itself.
      const shows = (want) => until(() => textOf(list)() === want, want, 12_000);
      await becomes(textOf(list), "a*");
      const [b, c] = [await name(id, "b", { about: a }), await name(id, "c")];
      await shows("c* b* a*");
      assert.deepEqual([list.entries[1].channel, list.entries[1].about], [id, a]);
      await it.backend.markRead(id, id, c);
      await shows("c b* a");
      await it.backend.editMessage(id, a, { text: "A", notify: [id] });
      await shows("c b* A");
      await it.backend.markRead(id, id, b, { about: a });
      await shows("c b A");
      await it.backend.deleteMessage(id, b);
      await shows("c A");
      await it.backend.editMessage(id, a, { text: "nobody" });
      await shows("c");
      await it.backend.markRead(id, id, await name(id, "d"));
      await shows("d c");
      sockets[0].terminate();
      await name(id, "e");
      await shows("e* d c");
      await it.backend.clearMentions(id, id);
      await shows("e d c");
      assert.deepEqual((await it.backend.mentions(id)).messages, list.entries);

      signIn("other");
      await until(() => client.status.memberId === "other", "the other member");
      assert.deepEqual(list.entries, []);
      signIn(id);
      await becomes(textOf(list), "e d c");
      await it.backend.removeMembership(id, id);
      await shows("");
    });

    test(`ordinary messages in a room that is ${isJoined ? "joined" : "not joined"} don't reload the list`, async (t) => {
      const who = `${id}-2`;
      const { client, own, name, sent } = await member(t, who, [who]);
      if (isJoined) await client.channel(who).join();
      await name(who, "a");
      const list = own(new Mentions(client));
      await becomes(textOf(list), "a*");
      let events = 0;
      client.on("starling:inbox", () => { events += 1; });
      await until(async () => {
        const requests = sent("mentions").length;
        for (let i = 0; i < 4; i++) {
          const before = events;
          await it.say(who, { text: "ordinary" });
          await until(() => events > before, "starling:inbox");
        }
        return sent("mentions").length === requests;
      }, "four messages without a request");
    });
  }

  test("the list goes on past empty pages", async (t) => {
    const { client, own, name } = await member(t, "fay", ["fay", "fay-left"]);
    await name("fay", "a");
    await it.fill("fay-left", 2_400, () => ({ payload: { notify: ["fay"] } }));
    await name("fay", "b");
    await it.backend.removeMembership("fay-left", "fay");
    const list = own(new Mentions(client, { limit: 1 }));
    await becomes(() => `${textOf(list)()} ${list.more}`, "b* true");
    list.loadMore();
    await until(() => !list.loading, "the next page");
    assert.deepEqual([textOf(list)(), list.more], ["b* a*", false]);
  });

  /** Opens a thread whose end is in view. */
  async function thread({ client, own }, name, options) {
    await client.channel(name).join();
    const list = own(new MessageList(client.channel(name), { types: ["message"], ...options }));
    await until(() => !list.loading, "the thread");
    list.on("change", list.markRead);
    list.markRead();
    return list;
  }
  const entryOf = async (id) => (await it.backend.inbox(id)).entries[0];
  const untilMentions = (id, count) => until(async () => (await entryOf(id)).mentions === count, `${count} mentions`);

  test("a thread clears its mentions, and only those, with no write for other replies", async (t) => {
    const gus = await member(t, "gus", ["gus"]);
    const [about, other] = [await gus.name("gus", "root"), await it.say("gus", {})];
    await gus.name("gus", "elsewhere", { about: other });
    await it.say("gus", {}, { about });
    const list = await thread(gus, "gus", { thread: about });
    const reply = await gus.name("gus", "reply", { about });
    await it.say("gus", {}, { about });
    await until(() => list.items.length === 3, "the replies");
    // The list does not show it.
    const like = await gus.name("gus", "like", { about, type: "like" });
    await until(() => gus.sent("read").length === 2, "two positions");
    await untilMentions("gus", 2);
    assert.deepEqual(gus.sent("read"), [reply, like].map((mid) => ({ channel: "gus", mid, about })));
    const { read, unread, threads } = await entryOf("gus");
    assert.deepEqual([read, unread, threads], [undefined, 2, [other]]);
  });

  for (const [id, what, last] of [
    ["hal", "a reply of somebody else", {}], ["ivy", "an own reply", { from: "ivy" }], ["jo", "a deleted reply", {}],
  ]) {
    test(`a thread clears a mention on a page that is not loaded, if it ends with ${what}`, async (t) => {
      const who = await member(t, id, [id]);
      const about = await it.say(id, {});
      await who.name(id, "old", { about });
      const mids = await it.fill(id, 6, () => ({ about, ...last }));
      if (id === "jo") await it.backend.deleteMessage(id, mids.at(-1));
      await untilMentions(id, 1);
      const list = await thread(who, id, { thread: about, limit: 2 });
      await untilMentions(id, 0);
      assert.deepEqual([list.more, (await entryOf(id)).read], [true, undefined]);
    });
  }

  test("a thread without a row to show clears its mentions, also if its message does not exist", async (t) => {
    const kim = await member(t, "kim", ["kim"]);
    await kim.name("kim", "like", { about: "notices", type: "like" });
    await untilMentions("kim", 1);
    assert.deepEqual((await thread(kim, "kim", { thread: "notices" })).items, []);
    await untilMentions("kim", 0);
  });

  test("a thread in a room without mentions stores nothing", async (t) => {
    const lee = await member(t, "lee", ["plain"]);
    const about = await it.say("plain", {});
    await lee.name("plain", "reply", { about });
    (await thread(lee, "plain", { thread: about })).close();
    await lee.client.inbox();
    assert.deepEqual(lee.sent("read"), []);
  });
});

test("a position in a thread never reaches a gateway that would take it for the room's", async (t) => {
  const { fake, client, room, conns, tick } = simulate(t);
  fake.features = ["mentions"];
  fake.answers.delete("read");
  await room.join();
  const results = [outcome(room.markRead("m-2", { about: "m-1" })), outcome(room.clearMentions())];
  await tick();
  fake.features = ["about"];
  conns[0].socket.terminate();
  await tick(1_000);
  assert.deepEqual([conns.map((conn) => conn.all("read").length), client.offers("mentions")], [[2, 0], false]);
  assert.deepEqual(results.map(({ is }) => is), ["unsupported", "unsupported"]);
});

test("a channel reports that the next gateway offers more", async (t) => {
  const { fake, room, conns, tick } = await simulateJoined(t);
  const states = [];
  room.onState((state) => states.push(`${state} ${room.offers("mentions")}`));
  fake.answers.delete("join");
  room.client.connect();
  await tick();
  conns[1].joined(conns[1].last("join"), { features: ["mentions"] });
  await tick();
  assert.deepEqual(states, ["joined true"]);
});

test("without the feature, the list is empty, and nothing asks for mentions or their sum", async (t) => {
  const { client, conns, tick } = simulate(t);
  const [list, inbox] = [new Mentions(client), new Inbox(client)];
  void inbox.mentions;
  await tick();
  const channels = Array.from({ length: 50 }, (_, ts) => ({ channel: `${ts}`, ts, unread: 0 }));
  for (const request of conns[0].all("inbox")) conns[0].reply(request, { channels, next: "x" });
  await tick();
  assert.deepEqual([list.entries, list.loading, list.error, inbox.mentions, inbox.more], [[], false, undefined, 0, true]);
  assert.deepEqual([conns[0].all("mentions").length, conns[0].all("inbox").length], [0, 2]);
});

test("a deletion that an ordinary message has hidden shows after 15 s", async (t) => {
  const { fake, client, conns, tick, takes } = simulate(t);
  fake.features = ["mentions"];
  const list = new Mentions(client);
  const answer = async (type, payload) => {
    await tick();
    conns[0].reply(conns[0].last(type), payload);
    await tick();
  };
  const entry = { channel: "a", unread: 0, mentions: 0, ts: 1 };
  await answer("inbox", { channels: [entry] });
  await answer("mentions", { messages: [{ channel: "a", mid: "m-1" }] });
  conns[0].send("starling:inbox", { channels: ["a"] });
  await answer("inbox", { channels: [{ ...entry, ts: 2 }] });
  await takes(15_000, () => conns[0].all("mentions").length === 2);
  await answer("mentions", { messages: [] });
  await tick(20_000);
  assert.deepEqual([list.entries, conns[0].all("mentions").length], [[], 2]);
});
