// Imports go one way, including those of types.

import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { posix } from "node:path";
import { test } from "node:test";

const SOURCES = new URL("../src/", import.meta.url);
const read = (name) => readFileSync(new URL(name, SOURCES), "utf8");
const importsOf = (name) => [...read(name).matchAll(/\b(?:from|import|module) ?\(?"(\..+?)\.js"/g)]
  .map(([, path]) => posix.join(name, "..", `${path}.ts`));

test("no module imports itself, not even through others", () => {
  assert.ok(importsOf("connection/starling.ts").includes("channel/channel.ts"));
  const done = new Set();
  const visit = (name, path) => {
    assert.ok(!path.includes(name), `import cycle: ${[...path, name].join(" → ")}`);
    if (!done.has(name)) for (const next of importsOf(name)) visit(next, [...path, name]);
    done.add(name);
  };
  for (const name of readdirSync(SOURCES, { recursive: true })) if (name.endsWith(".ts")) visit(name, []);
});
