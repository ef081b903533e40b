// Imports go one way, including those of types.

import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { posix } from "node:path";
import { test } from "node:test";

const SOURCES = new URL("../src/", import.meta.url);
const FILES = readdirSync(SOURCES, { recursive: true }).filter((name) => /\.tsx?$/.test(name));
const importsOf = (name) => [...readFileSync(new URL(name, SOURCES), "utf8").matchAll(/\bfrom "(\..+?)\.js"/g)]
  .map(([, path]) => FILES.find((file) => file.replace(/\.tsx?$/, "") === posix.join(name, "..", path)));

test("no module of state/ or writing/ imports itself, not even through others", () => {
  assert.ok(importsOf("state/session.ts").includes("state/work.ts"));
  const done = new Set();
  const visit = (name, path) => {
    assert.ok(!path.includes(name), `import cycle: ${[...path, name].join(" → ")}`);
    if (!done.has(name)) for (const next of importsOf(name)) visit(next, [...path, name]);
    done.add(name);
  };
  for (const name of FILES) if (/^(state|writing)\//.test(name)) visit(name, []);
});
