// Hot reloading with the module that the manual prints, in Chromium.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, before, test } from "node:test";
import ts from "typescript";
import { launch, newPage } from "../browser/lib/browser.mjs";
import { suite } from "../../client/js/test/lib/suite.mjs";
import { until } from "../../client/js/test/lib/until.mjs";
import { createApp } from "./apps.mjs";

const it = suite();
const guide = (name) => readFileSync(new URL(`../../docs/javascript/${name}`, import.meta.url), "utf8");
const [, printed] = /hot reloading.*?^```ts\n(.*?)^```/ms.exec(guide("connect.md"));
const [, store] = /^```js\n(.*?)^```/ms.exec(guide("svelte.md").split("## Build your own design")[1]);
let browser;
before(async () => { browser = await launch(); });
after(() => browser?.close());

/** Returns the printed module, with an export that shows which version of it a page has. */
const clientModule = (version) => `${ts.transpile(printed, { module: "esnext", target: "esnext" })}
  export const version = ${version};`.replace("wss://chat.example.com/ws", `${it.fake.url}?member=ada`);

const APPS = {
  "Next.js": ["next dev --hostname 127.0.0.1", {
    "app/layout.js": "export default ({ children }) => <html><body>{children}</body></html>;",
    "app/page.js": `"use client";
      import { StarlingProvider, useMessages } from "@starling/client/react";
      import { starling, version } from "../starling.js";
      function Chat() {
        return <p>{version} {useMessages("room").items.map(({ payload }) => payload).join()}</p>;
      }
      export default function Page() {
        return <StarlingProvider client={starling}><Chat /></StarlingProvider>;
      }`,
  }],
  "Vite with Svelte": ["vite dev --host 127.0.0.1", {
    "vite.config.js": `import { svelte } from "@sveltejs/vite-plugin-svelte";
      export default { plugins: [svelte()], cacheDir: ".vite" };`,
    "index.html": `<script type="module">
      import { mount } from "svelte";
      import Chat from "./Chat.svelte";
      mount(Chat, { target: document.body });</script>`,
    "store.js": store,
    "Chat.svelte": `<script>
      import { starling, version } from "./starling.js";
      import { messages } from "./store.js";
      const chat = messages(starling.channel("room"));
      </script><p>{version} {$chat.items.map(({ payload }) => payload).join()}</p>`,
  }],
};

/**
 * Edits the module until the page gets an edit without a reload. Next.js subscribes to edits some time after the page
 * runs, and its server does not confirm that. An earlier edit reloads the page, so each attempt leaves it more time.
 */
async function awaitHotReloading(app, page) {
  let attempts = 0;
  const edit = async () => {
    await page.waitForTimeout(2000 * attempts++);
    const version = `ready${"!".repeat(attempts)}`;
    await page.evaluate(() => { globalThis.isSamePage = true; });
    app.write("starling.js", clientModule(JSON.stringify(version)));
    await page.locator("p", { hasText: version }).waitFor({ timeout: 30_000 });
    return page.evaluate(() => globalThis.isSamePage);
  };
  await until(() => edit().catch(() => false), "an edit without a reload", 300_000);
}

for (const [name, [command, files]] of Object.entries(APPS)) {
  test(`in ${name}, editing the client's module leaves one connection, and the chat goes on`, async (t) => {
    const app = createApp(t, { ...files, "starling.js": clientModule(0) });
    const origin = await app.serve(command);
    const page = await newPage(browser);
    t.after(() => page.context().close());
    page.setDefaultTimeout(300_000);
    await page.route("**/token", (route) => route.fulfill({ body: "token" }));
    await page.goto(origin);
    const open = () => it.fake.conns.filter(({ closed }) => !closed);
    const isJoined = (conn) => conn.all("join").length > conn.all("leave").length;
    await until(() => open().some(isJoined), "the join", 300_000);
    await awaitHotReloading(app, page);

    for (const version of [1, 2, 3]) {
      await page.waitForTimeout(200); // Vite ignores a change within 50 ms of the last one.
      app.write("starling.js", clientModule(version));
      await page.locator("p", { hasText: `${version}` }).waitFor();
    }
    await until(async () => {
      open().findLast(isJoined)?.event("m-1", "hello");
      return (await page.locator("p").textContent()) === "3 hello";
    }, "the message");
    assert.ok(await page.evaluate(() => globalThis.isSamePage), "the page was not reloaded");
    assert.equal(open().length, 1);
  });
}
