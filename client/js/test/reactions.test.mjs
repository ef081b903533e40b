// A watched message has the reactions that its page has only counted. With a real gateway.

import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { skip } from "./lib/postgres.mjs";
import { becomes, rooms } from "./lib/rooms.mjs";

const options = { related: 100 };
const likes = (about) => (i) => ({ type: "reaction", about, from: `fan-${i}`, payload: "+" });
const flood = (about, type = "reaction") => () => ({ type, about, from: "milo", payload: "-" });
const likesOf = (item) => item.related.filter(({ payload }) => payload === "+");

function common(it) {
  test("it gets all reactions, follows new and deleted ones, and the member can take an early one back", async () => {
    const about = await it.say("popular", "news");
    await it.say("popular", "+", { type: "reaction", about, from: "ada" });
    const mids = await it.fill("popular", 599, likes(about));
    const { list, requests, settle } = await it.open("popular", options);
    const shown = () => `${likesOf(list.items[0]).length} of ${list.items[0].counts.reaction}`;
    assert.equal(shown(), "100 of 600");
    list.watchRelated(list.items[0], "reaction");
    await becomes(shown, "600 of 600");
    assert.deepEqual(list.items[0].related.slice(1).map(({ mid }) => mid), mids);
    await it.say("popular", "+", { type: "reaction", about });
    await becomes(shown, "601 of 601");
    await it.backend.deleteMessage("popular", mids[0]);
    await becomes(shown, "600 of 600");
    const takenBack = list.delete(list.items[0].related.find(({ own }) => own));
    assert.equal(shown(), "599 of 599");
    await takenBack;
    await settle();
    assert.deepEqual([shown(), requests.length], ["599 of 599", 3]);
  });

  for (const type of ["reaction", "message"]) {
    test(`one member's 4,000 events of the type ${type} erase no reaction, and cause bounded work`, async () => {
      const about = await it.say(type, "vote");
      await it.fill(type, 5, likes(about));
      await it.fill(type, 2_000, flood(about, type));
      await it.fill(type, 5, likes(about));
      await it.fill(type, 2_000, flood(about, type));
      const { list, requests, settle } = await it.open(type, options);
      assert.equal(likesOf(list.items[0]).length, 0);
      list.watchRelated(list.items[0], "reaction");
      await becomes(() => likesOf(list.items[0]).length, 10);
      await settle();
      assert.ok(requests.length <= 13, `${requests.length} requests`);
    });
  }
}

describe("in a kept channel", { skip }, () => common(rooms([{ channels: ["*"], keep: "24h" }])));

describe("without keep", () => {
  const it = rooms([{ channels: ["*"], messages: 10_000, bytes: 8_000_000 }]);
  common(it);

  test("messages whose page has all reactions cause no request, whatever their replies", async () => {
    const [, liked, discussed] = await it.fill("plain", 3);
    await it.fill("plain", 100, likes(liked));
    await it.fill("plain", 150, flood(discussed, "message"));
    await it.fill("plain", 5, likes(discussed));
    const { list, requests, settle } = await it.open("plain", options);
    for (const item of list.items) list.watchRelated(item, "reaction");
    await settle();
    assert.deepEqual([list.items.map((item) => likesOf(item).length), requests.length], [[0, 100, 5], 1]);
  });

  test("a flood of types, which hides the reactions even from the counts, erases none", async () => {
    const about = await it.say("types", "vote");
    await it.fill("types", 2, likes(about));
    await it.fill("types", 300, (i) => ({ about, from: "milo", type: `type-${i % 100}` }));
    const { list } = await it.open("types", options);
    assert.equal(list.items[0].counts.reaction, undefined);
    list.watchRelated(list.items[0], "reaction");
    await becomes(() => list.items[0].counts.reaction, 2);
  });

  test("it loads them again with the list", async () => {
    const about = await it.say("again", "news");
    const mids = await it.fill("again", 150, likes(about));
    const { room, list } = await it.open("again", options);
    list.watchRelated(list.items[0], "reaction");
    await becomes(() => list.items[0].related.length, 150);
    await room.leave();
    await it.backend.deleteMessage("again", mids[0]);
    await room.join();
    await becomes(() => list.items[0].related.map(({ mid }) => mid).join(), mids.slice(1).join());
  });
});
