// What the elements keep of a member's work after the token route's answers, with a simulated clock.

import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { Starling } from "@starling/client";
import { MessageList } from "@starling/client/messages";
import { buildSync } from "esbuild";
import { storageIn, tokenOf } from "../../js/test/lib/tab.mjs";

const require = createRequire(import.meta.url);
const entryPoints = [fileURLToPath(new URL("../src/elements/page.ts", import.meta.url))];
const [{ text: CODE }] = buildSync({ entryPoints, bundle: true, packages: "external", format: "cjs", write: false }).outputFiles;
const MINUTE = 60_000;

const WebSocket = class extends EventTarget { close() {} };

function storage() {
  const items = {};
  return Object.assign(storageIn(() => items), { toJSON: () => items });
}

/** `session` is who is signed in, null for nobody, or an error. No page hears what another one does. */
function openBrowser(t) {
  t.mock.timers.enable({ apis: ["setTimeout", "Date"], now: 1_800_000_000_000 });
  t.mock.method(performance, "now", () => Date.now());
  const browser = { session: "ada" };
  const localStorage = (browser.localStorage = storage());
  const before = { window: globalThis.window, WebSocket: globalThis.WebSocket };
  Object.assign(globalThis, { window: { localStorage }, WebSocket });
  t.after(() => Object.assign(globalThis, before));
  const getToken = () => {
    if (browser.session instanceof Error) throw browser.session;
    return browser.session && tokenOf(browser.session);
  };
  browser.tick = async (ms) => {
    for (let left = ms; left > 0; left -= 10_000) {
      t.mock.timers.tick(Math.min(left, 10_000));
      await new Promise(setImmediate);
    }
  };
  browser.load = async (sessionStorage, options = { getToken }) => {
    const globals = {
      AbortSignal: { timeout: () => new EventTarget() },
      module: {}, require, sessionStorage, localStorage, location: {}, document: { readyState: "complete" },
      addEventListener() {},
    };
    new Function(...Object.keys(globals), CODE)(...Object.values(globals));
    const page = new globals.module.exports.Page(() => false);
    page.configure({ url: "ws://gateway/ws", ...options });
    page.add({ own: {}, element: { isConnected: true }, render() {}, report() {} });
    await browser.tick(100);
    return page;
  };
  browser.tabWithDraft = async () => {
    const tab = storage();
    const page = await browser.load(tab);
    tab.setItem("starling-ui", "Secret");
    return [tab, page];
  };
  return browser;
}

const hasWork = (tab) => JSON.stringify(tab).includes("Secret");

test("nobody hides the work for an hour, a failure changes nothing, and somebody else erases it", async (t) => {
  const browser = openBrowser(t);
  for (const [session, hasMember, kept] of [
    [null, false, [true, false]], [new Error("503"), true, [true, true]], ["ben", true, [false, false]],
  ]) {
    browser.session = "ada";
    const [tab, page] = await browser.tabWithDraft();
    browser.session = session;
    page.check();
    await browser.tick(59 * MINUTE);
    const before = hasWork(tab);
    await browser.tick(2 * MINUTE);
    assert.deepEqual([page.hasMember, before, hasWork(tab)], [hasMember, ...kept], `${session}`);
  }
});

test("a tab that has missed signOut() erases its work as soon as it finds nobody", async (t) => {
  const browser = openBrowser(t);
  const [[tab, page], [missing]] = [await browser.tabWithDraft(), await browser.tabWithDraft()];
  browser.session = null;
  void page.signOut();
  await browser.load(missing);
  await browser.tick(1);
  assert.deepEqual([hasWork(tab), hasWork(missing)], [false, false]);

  // That sign-out says nothing about a later session.
  browser.session = "ada";
  const [later] = await browser.tabWithDraft();
  browser.session = null;
  await browser.load(later);
  assert.equal(hasWork(later), true);
});

test("signOut() also erases the plain messages of the app's own client", async (t) => {
  const browser = openBrowser(t);
  const tab = browser.localStorage;
  const client = new Starling("ws://gateway/ws", { getToken: () => tokenOf("ada"), WebSocket });
  client.on("error", () => {});
  const room = client.channel("room");
  room.join().catch(() => {});
  new MessageList(room).send("message", "Secret");
  const page = await browser.load(storage(), { client });
  assert.equal(hasWork(tab), true);
  void page.signOut();
  await browser.tick(2_000);
  assert.equal(hasWork(tab), false);
});
