import assert from "node:assert/strict";
import { test } from "node:test";
import { advance, isNearOldest, locate, rangeOf } from "../dist/messages/range.js";
import { continues, indexOf, rowsOf } from "../dist/messages/rows.js";

const KINDS = {
  m: {},
  x: { deleted: true },
  r: { deleted: true, counts: { message: 1 } },
  l: { deleted: true, counts: { reaction: 1 } },
  p: { deleted: true, status: "sending" },
};

/** Returns a message for each letter of KINDS. */
const itemsOf = (letters, first = 0) => [...letters].map((kind, i) => (
  { kind, key: `k${first + i}`, mid: `m${first + i}`, ts: first + i, from: "ann", status: "sent", ...KINDS[kind] }));
const many = (count, first) => itemsOf("m".repeat(count), first);
const keysIn = (rows, range) => rows.slice(...locate(rows, range, -1)).map(({ key }) => key);

test("three or more deleted messages without replies are one row", () => {
  for (const [letters, expected] of [
    ["", ""], ["mxxm", "mxxm"], ["mxxxm", "m3m"], ["xxxx", "4"], ["xxxrxxx", "3r3"], ["xlx", "3"], ["xxpx", "xxpx"],
  ]) {
    assert.equal(rowsOf(itemsOf(letters)).map(({ run, kind }) => run?.length ?? kind).join(""), expected, letters);
  }
});

test("a link finds a message in a run, and the message after a run has its author", () => {
  const rows = rowsOf(itemsOf("mxxxmm"));
  assert.deepEqual(["m0", "m1", "m3", "m4", "m9", undefined].map((mid) => indexOf(rows, "mid", mid)), [0, 1, 1, 2, -1, -1]);
  assert.deepEqual([continues(rows[1], rows[2]), continues(rows[2], rows[3])], [false, true]);
});

test("a reader keeps their rows when pages load, or the outermost rows join a run", () => {
  const rows = many(200, 1000);
  const range = rangeOf(rows, [50, 100], false);
  assert.deepEqual(keysIn([...many(50), ...rows, ...many(50, 2000)], range), keysIn(rows, range));
  const thinned = rowsOf(itemsOf(`${"m".repeat(48)}xxxxx${"m".repeat(45)}xxxxx${"m".repeat(97)}`, 1000));
  assert.deepEqual(keysIn(thinned, range), keysIn(rows, range).slice(2, -2).concat("k1102"));
});

test("a list at its end adds a burst in steps, and skips a flood", () => {
  const range = rangeOf(many(50), [0, 50], true);
  assert.deepEqual(locate(many(70), range, -1), [0, 54]);
  assert.deepEqual(locate(many(500), range, -1), [484, 500]);
});

for (const [rowsPerScreen, speed] of [[3, 1], [12, 3], [60, 4]]) {
  test(`with ${rowsPerScreen} rows on a screen, a reader passes 1,000 with few in the document`, () => {
    const rows = many(1000);
    let span = locate(rows, { follows: true }, -1);

    /** Returns how many rows a frame adds or removes, with the reader at a row. */
    function frame(top) {
      const [start, end] = span;
      const distanceTo = (n) => (start + n - top) / rowsPerScreen;
      const view = { above: -distanceTo(0), below: distanceTo(end - start) - 1, follows: false, distanceTo };
      span = locate(rows, rangeOf(rows, advance(span, view, end < rows.length), false), -1);
      assert.ok(start - span[0] + span[1] - end <= 4, "a frame adds too many");
      assert.ok(span[1] - span[0] <= Math.max(68, 4 * rowsPerScreen + 32), `${span}`);
      return Math.abs(start - span[0]) + Math.abs(span[1] - end);
    }

    let top = rows.length - rowsPerScreen;
    for (const goal of [top, 0, 500]) {
      while (top !== goal) {
        top += Math.sign(goal - top) * Math.min(speed, Math.abs(goal - top));
        frame(top);
        assert.ok(span[0] <= top && top + rowsPerScreen <= span[1], `${span} lacks the screen at ${top}`);
      }
      for (let i = 0; i < 100; i += 1) frame(top);
      assert.equal(frame(top), 0, "the rows still change at rest");
    }
  });
}

test("a reader at the end loads older messages only to fill the frame, and one who scrolls loads them early", () => {
  const wants = (start, above, follows) => isNearOldest([start, 50], { above, follows });
  assert.deepEqual([wants(0, 0, true), wants(0, 2, true), wants(8, 2, false), wants(30, 2, false)], [true, false, true, false]);
});
