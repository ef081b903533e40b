import assert from "node:assert/strict";
import { test } from "node:test";
import { tally } from "../dist/messages/tally.js";

const reaction = (from, text, more) => ({ type: "reaction", from, own: from === "ada", payload: { text }, ...more });
const times = (count, make) => Array.from({ length: count }, (_, i) => make(i));
const face = (i) => String.fromCodePoint(0x1f600 + i);
const shown = (related) => tally(related).map(([emoji, same]) => `${emoji} ${same.length}`);

test("each member counts once for each emoji, and only emojis count", () => {
  const related = [
    reaction("ben", "👍"), reaction("ben", "👍"), reaction("ben", "🎉"), reaction("cy", "👍"), reaction("cy", "text"),
    reaction("dan", "👍", { type: "message" }), reaction("ada", "👍", { status: "failed" }),
  ];
  assert.deepEqual(shown(related), ["👍 2", "🎉 1"]);
});

test("an emoji counts in its usual spelling, with or without U+FE0F", () => {
  for (const usual of ["❤\ufe0f", "👍", "✌🏽", "1\ufe0f\u20e3", "🏳\ufe0f\u200d⚧\ufe0f", "🇩🇪"]) {
    const spellings = [usual.replaceAll("\ufe0f", ""), usual, usual.replace(/^.(?!\ufe0f)/u, "$&\ufe0f")];
    assert.deepEqual(shown(spellings.map((text, i) => reaction(`fan-${i}`, text))), [`${usual} 3`]);
  }
  assert.deepEqual(shown([reaction("ben", "1"), reaction("ben", "#")]), []);
});

test("the first 1,000 count, whatever one member repeats, and so does the own one", () => {
  const related = [...times(2_000, () => reaction("milo", "👎")), ...times(1_200, (i) => reaction(`fan-${i}`, "👍"))];
  assert.deepEqual(shown(related), ["👎 1", "👍 999"]);
  assert.deepEqual(shown([...related, reaction("cy", "🎉"), reaction("ada", "🚀")]), ["👎 1", "👍 999", "🚀 1"]);
});

test("one member's many emojis displace neither earlier nor later ones of others", () => {
  const kinds = shown([reaction("ben", "👍"), ...times(60, (i) => reaction("milo", face(i))), reaction("cy", "🎉")]);
  assert.deepEqual([kinds.length, kinds[0], kinds.at(-1)], [22, "👍 1", "🎉 1"]);
});

test("beyond 30 emojis, the first ones stay, and can still be joined", () => {
  const kinds = shown([...times(40, (i) => reaction(`fan-${i}`, face(i))), reaction("ben", face(0))]);
  assert.deepEqual(kinds, times(30, (i) => `${face(i)} ${i === 0 ? 2 : 1}`));
});
