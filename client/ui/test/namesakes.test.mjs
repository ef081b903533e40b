import assert from "node:assert/strict";
import { test } from "node:test";
import { hasNamesake, namesOf, tagOf } from "../dist/state/namesakes.js";

test("names that look alike are namesakes, unless they are of one person", () => {
  const names = namesOf([{ id: "a", name: "Kim Lee" }]);
  for (const name of ["Kim Lee", "kim  lee ", "Kim\u200b Lee", "Ｋim Lee"]) assert.ok(hasNamesake({ id: "b", name }, names), name);
  assert.ok(!hasNamesake({ id: "a", name: "Kim Lee" }, names));
  assert.ok(!hasNamesake({ id: "b", name: "Kim Le" }, names));
});

test("consecutive ids get different tags of four digits", () => {
  const tags = Array.from({ length: 100 }, (_, i) => tagOf(`user-${i}`));
  assert.equal(new Set(tags.filter((tag) => /^\d{4}$/.test(tag))).size, 100);
});
