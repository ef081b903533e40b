// The oldest versions of Vue and TypeScript's settings that the package supports.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { useMessages, StarlingPlugin } from "@starling/client/vue";
import ts from "typescript";
import { createRenderer, nextTick, ref, version } from "vue";
import { suite } from "../../client/js/test/lib/suite.mjs";
import { until } from "../../client/js/test/lib/until.mjs";

const it = suite();

test("in Vue 3.3, a list stays when its getters run again with the same result", async (t) => {
  assert.match(version, /^3\.3\./);
  const { client, conn } = await it.joined();
  const props = ref({ room: "room", limit: 5 });
  let list;
  const { createApp } = createRenderer({ createComment: () => ({}), insert() {}, remove() {} });
  const setup = () => {
    list = useMessages(() => props.value.room, () => ({ limit: props.value.limit }));
    return () => null;
  };
  const app = createApp({ setup }).use(StarlingPlugin, client);
  app.mount({});
  t.after(() => app.unmount());
  conn.reply(await conn.received("history"), { messages: [{ type: "message", mid: "m-1", ts: 1 }] });
  await until(() => list.items.value.length === 1, "the message");
  props.value = { ...props.value };
  await nextTick();
  assert.equal(list.items.value.length, 1);
});

test("every entry has types with moduleResolution node10", () => {
  const { exports } = JSON.parse(readFileSync(new URL("node_modules/@starling/client/package.json", import.meta.url)));
  for (const entry of Object.keys(exports)) {
    const { resolvedModule } = ts.resolveModuleName(
      `@starling/client${entry.slice(1)}`, join(import.meta.dirname, "app.ts"),
      { moduleResolution: ts.ModuleResolutionKind.Node10 }, ts.sys,
    );
    const name = [".", "./min"].includes(entry) ? "index" : entry.slice(2);
    assert.ok(resolvedModule?.resolvedFileName.endsWith(`dist/cjs/${name}.d.ts`), entry);
  }
});
