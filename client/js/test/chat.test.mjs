// Message lists on real gateways.

import assert from "node:assert/strict";
import { after, afterEach, before, test } from "node:test";
import { Starling } from "@starling/client";
import { MessageList } from "@starling/client/messages";
import { Gateways, sign, withTokens } from "./lib/gateways.mjs";
import { until } from "./lib/until.mjs";

const ROUNDS = 40;
let gateways;
const clients = [];
before(async () => {
  gateways = await Gateways.start(3, ["--set", "history.rules=[{channels: ['*'], messages: 1000}]"], withTokens);
});
after(() => gateways?.stop());
afterEach(() => Promise.all(clients.splice(0).map((client) => client.close())));

/** Opens a list that notes each message that it shows twice. */
async function open(member, name = "room", options = { about: { reaction: "mid" } }) {
  const client = new Starling(
    gateways.url, { getToken: () => sign(member, 3_600), backoff: { firstMs: 50, maxMs: 500 } },
  );
  clients.push(client);
  const channel = client.channel(name);
  const list = new MessageList(channel, options);
  const twice = new Set();
  list.on("change", () => {
    const texts = list.items.filter(({ deleted }) => !deleted).map(({ payload }) => payload.id);
    texts.filter((text, i) => texts.indexOf(text) < i).forEach((text) => twice.add(text));
  });
  await channel.join();
  await until(() => !list.loading, "the messages");
  return { client, list, twice };
}

/** Describes all messages, in their order. */
const shown = ({ list }) => list.items.map(({ mid, payload, rev, deleted, related, status }) => (
  `${mid} ${deleted ? "deleted" : JSON.stringify(payload)} ${rev} ${related.length} ${status}`));

test("all members see the same, once, while a gateway crashes and messages change", async () => {
  const people = [await open("ada"), await open("ben"), await open("ada")];
  for (let n = 0; n < ROUNDS; n += 1) {
    for (const [i, { list }] of people.entries()) list.send("message", { id: `${i}.${n}` });
    if (n === ROUNDS / 4) void gateways.end(gateways.named(people[0].client.status.gateway), "SIGKILL");
    await new Promise(setImmediate);
  }
  const sent = ({ list }) => list.items.length === 3 * ROUNDS && list.items.every(({ status }) => status === "sent");
  await until(() => people.every(sent), "all messages");

  const [ada, ben] = people;
  const of = ({ list }, id) => list.items.find(({ payload }) => payload?.id === id);
  await ada.list.edit(of(ada, "2.1"), { id: "2.1", text: "from another device" });
  await ada.list.delete(of(ada, "0.2"));
  ben.list.send("reaction", { mid: of(ben, "0.3").mid });
  await assert.rejects(ben.list.edit(of(ben, "0.3"), { id: "stolen" }), { code: "forbidden" });
  const same = () => people.every((person) => `${shown(person)}` === `${shown(ben)}`);
  await until(() => same() && of(ada, "0.3").related.length === 1 && of(ben, "2.1").rev === 1, "the changes");

  for (const { list } of people) list.markRead();
  for (const { client } of people) await until(async () => (await client.unread(["room"])).unread.room === 0, "the reads");

  const late = await open("cleo");
  while (late.list.more) await late.list.loadOlder();
  assert.deepEqual(shown(late), shown(ben));
  assert.deepEqual([...people, late].map(({ twice }) => [...twice]), [[], [], [], []]);
  for (const [i] of people.entries()) {
    const own = late.list.items.filter(({ payload }) => payload?.id.startsWith(`${i}.`)).map(({ payload }) => payload.id);
    assert.deepEqual(own, Array.from({ length: ROUNDS }, (_, n) => `${i}.${n}`).filter((id) => id !== "0.2"));
  }
});

test("lists that follow reactions, replies and deletions equal those that load them, from any place", async () => {
  const options = { related: 3, limit: 10 };
  const people = [await open("ada", "threads", options), await open("ben", "threads", options)];
  const [ada, ben] = people;
  const room = ada.client.channel("threads");
  const mids = [];
  for (let id = 0; id < 30; id += 1) mids.push((await room.publish("message", { id }, { except: "none" })).mid);
  const events = await Promise.all(Array.from({ length: 120 }, (_, n) => (
    room.publish(n % 4 ? "reaction" : "message", { id: 100 + n }, { about: mids[n * n % 30], except: "none" }))));
  // This list has only the latest three events of each message.
  const linked = await open("cleo", "threads", { ...options, around: mids[15] });
  assert.deepEqual([linked.list.items[5].mid, linked.list.more, linked.list.newer], [mids[15], true, true]);
  const thread = await open("cleo", "threads", { thread: mids[16], types: ["message"], related: 3 });
  await Promise.all(events.filter((_, n) => n % 7 === 0).map(({ mid }) => room.delete(mid)));
  ben.list.send("reaction", { id: "live" }, { about: mids[15] });
  thread.list.send("message", { id: "reply" });
  ben.list.send("message", { id: "last" });
  while (linked.list.newer) await linked.list.loadNewer();
  while (linked.list.more) await linked.list.loadOlder();

  const counts = ({ list }) => list.items.map((item) => `${item.mid} ${item.counts?.reaction} ${item.counts?.message}`).join("\n");
  await until(() => ada.list.items.length === 31 && ada.list.items[16].related.at(-1).payload.id === "reply", "the reply");
  await until(() => [ben, linked].every((person) => counts(person) === counts(ada)), "the same counts");
  const late = await open("dan", "threads", { related: 0 });
  assert.equal(counts(late), counts(ada));
  const replies = ada.list.items[16].related.filter(({ type }) => type === "message").map(({ mid }) => mid);
  assert.ok(replies.length > 1);
  await until(() => `${thread.list.items.filter(({ deleted }) => !deleted).map(({ mid }) => mid)}` === `${replies}`, "the thread");
  assert.equal((await late.client.unread(["threads"])).unread.threads, 31);
  assert.deepEqual([...linked.twice], []);
});
