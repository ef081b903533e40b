// Uses the browser code of a release and of today in Chromium, with today's gateway. It fails if today's code does not
// continue the work that the release's has left in the browser's storage. It prints, as JSON, what the elements of
// both offer to pages.
//
//   pages.mjs RELEASED TODAY ADDRESS KEY
//
// The first two are folders with Starling's code, in which client/js is built.

import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { createRequire } from "node:module";
import { Backend, signToken } from "../../../client/js/dist/esm/backend.js";
import { launch, newPage, until } from "../../browser/lib/browser.mjs";
import { act, button, field, message, say } from "../../browser/lib/ui-steps.mjs";

const [released, today, address, key] = process.argv.slice(2);
const { build } = createRequire(`${today}/client/js/`)("esbuild");
const origin = `http://${address}`;
const backend = new Backend({ url: origin, key });
const browser = await launch();

/** Returns the client of a folder as an app bundles it. */
async function bundle(folder) {
  const contents = `export { DefaultChatTransport } from "ai";
    ${["index", "messages", "ai"].map((name) => `export * from "./dist/esm/${name}.js";`).join("")}`;
  const stdin = { contents, resolveDir: `${folder}/client/js` };
  return (await build({ stdin, bundle: true, format: "esm", write: false })).outputFiles[0].text;
}

const clients = new Map([[released, await bundle(released)], [today, await bundle(today)]]);

/** A tab of an app. Its fields say which code it gets, who is signed in, and whether the line is up, mute or down. */
class Tab {
  line = "up";

  static async open(code, member, body) {
    const tab = Object.assign(new Tab(), { code, member, body, page: await newPage(browser) });
    const { page } = tab;
    const server = createServer((request, response) => void tab.#serve(request, response)).listen(0, "127.0.0.1");
    await once(server.unref(), "listening");
    await page.route(/starling-ui/, (route) => route.fulfill({
      path: `${tab.code}/gateway/edge/elements/assets${new URL(route.request().url()).pathname}`,
      headers: { "access-control-allow-origin": "*" },
    }));
    await page.routeWebSocket(/\/ws/, (socket) => {
      if (tab.line !== "up") return socket.close();
      tab.socket = socket;
      socket.connectToServer().onMessage((frame) => tab.line === "up" && socket.send(frame));
    });
    await page.goto(`http://127.0.0.1:${server.address().port}`);
    return tab;
  }

  async #serve({ url }, response) {
    if (url === "/token") return response.end(await signToken(key, { sub: this.member }));
    const isClient = url === "/client.js";
    response.setHeader("content-type", `text/${isClient ? "javascript" : "html"}; charset=utf-8`);
    return response.end(isClient ? clients.get(this.code) : `<!doctype html>${this.body}`);
  }

  async cut() {
    this.line = "down";
    await this.socket.close();
  }

  /** Waits until the storage has a text, wherever the code keeps it. */
  saves(text) {
    const saved = () => this.page.evaluate("JSON.stringify([sessionStorage, localStorage])");
    return until(saved, (all) => all.includes(text), text);
  }

  reload(changes) {
    Object.assign(this, { line: "up" }, changes);
    return this.page.reload();
  }
}

const SCRIPT = `${origin}/starling-ui.js`;
const ELEMENTS = `<script type="module" src="${SCRIPT}"></script>`;
const element = (kind, more = "", content = "") => (
  `<starling-${kind} token-url="/token" ${more}>${content}</starling-${kind}>`);

async function createRoom(name, ...members) {
  const channel = `room:${name}`;
  for (const member of members) await backend.setMembership(channel, member);
  return channel;
}

const publish = (channel, from, text) => backend.publish(channel, { type: "message", from, payload: { text } });
const stored = async (channel) => (
  (await backend.history(channel)).messages.map(({ from, payload }) => `${from}: ${payload.text}`));
const hasValue = (locator, value) => until(() => locator.inputValue(), (now) => now === value, `the draft "${value}"`);

/** Waits for the last of some messages, and then expects exactly those. */
async function stores(channel, ...expected) {
  const last = expected.at(-1);
  assert.deepEqual(await until(() => stored(channel), (all) => all.includes(last), last), expected);
}

/** The release's editor resets its text just before it takes the focus. */
async function openEditor(page, text) {
  await act(message(page, text), "Edit");
  await field(page, "Edit the message").and(page.locator(":focus")).waitFor();
}

/** Lets the release's elements save all that they can. The first message arrives, but its answer does not. */
async function leaveWork(author, other) {
  const channel = await createRoom(author, author, other);
  for (const text of ["At ten", "In the hall"]) await publish(channel, author, text);
  const tab = await Tab.open(released, author, ELEMENTS + element("room", `channel="${channel}"`));
  const { page } = tab;
  await message(page, "At ten").waitFor();
  tab.line = "mute";
  await say(page, "Arrived");
  await until(() => stored(channel), (all) => all.length === 3, "the first message");
  await tab.cut();
  for (const text of ["Second", "Third"]) await say(page, text);
  await openEditor(page, "In the hall");
  await say(page, "In the garden", "Edit the message");
  await openEditor(page, "At ten");
  await field(page, "Edit the message").fill("At noon");
  await field(page).fill("A draft");
  await tab.saves("A draft");
  return [tab, channel];
}

async function elementsContinue() {
  const [tab, channel] = await leaveWork("ann", "ben");
  const texts = ["At ten", "In the hall", "Arrived", "Second", "Third"];
  for (const next of ["After the upgrade", "After a reload"]) {
    await tab.reload({ code: today });
    await hasValue(field(tab.page), "A draft");
    await hasValue(field(tab.page, "Edit the message"), "At noon");
    await tab.page.getByText("Not changed").first().waitFor();
    await say(tab.page, next);
    texts.push(next);
    await stores(channel, ...texts.map((text) => `ann: ${text}`));
    await field(tab.page).fill("A draft");
  }
}

async function nextMemberGetsNothing() {
  const [tab, channel] = await leaveWork("cy", "dee");
  await tab.reload({ code: today, member: "dee" });
  await message(tab.page, "At ten").waitFor();
  assert.equal(await field(tab.page).inputValue(), "");
  await say(tab.page, "Mine");
  await stores(channel, "cy: At ten", "cy: In the hall", "cy: Arrived", "dee: Mine");
}

/** The client saves the messages of a list without `ordered`, and the questions of an AI chat. */
async function clientContinues() {
  const [channel, ai] = [await createRoom("list", "eve"), await createRoom("ai", "eve")];
  const tab = await Tab.open(released, "eve", `<script type="module">
    import { DefaultChatTransport, MessageList, Starling, StarlingChat } from "/client.js";
    const client = new Starling("${origin}/ws", { getToken: async () => (await fetch("/token")).text() });
    const [room, ai] = [client.channel("${channel}"), client.channel("${ai}")];
    const list = new MessageList(room);
    const chat = new StarlingChat(ai, { transport: new DefaultChatTransport({ fetch: () => new Promise(() => {}) }) });
    await Promise.all([room, ai].map((one) => one.join({ presence: "none" })));
    globalThis.app = { list, chat };
  </script>`);
  const evaluate = (code) => tab.page.waitForFunction("globalThis.app").then(() => tab.page.evaluate(code));
  const send = (text) => evaluate(`app.list.send("message", { text: "${text}" })`);
  await evaluate("app");
  tab.line = "mute";
  await send("Arrived");
  await stores(channel, "eve: Arrived");
  await tab.cut();
  await send("Second");
  await evaluate('void app.chat.sendMessage({ text: "A question" })');
  for (const text of ["Second", "A question"]) await tab.saves(text);

  await tab.reload({ code: today });
  await stores(channel, "eve: Arrived", "eve: Second");
  const questions = () => evaluate("app.chat.messages.map(({ parts }) => parts[0].text)");
  assert.deepEqual(await until(questions, (all) => all.length > 0, "the question"), ["A question"]);
  await tab.reload();
  await send("Third");
  await stores(channel, "eve: Arrived", "eve: Second", "eve: Third");
}

/** Runs in a page, and adds what its elements have at the moment to `offered`. */
function noteElements() {
  for (const host of document.body.children) {
    if (!host.shadowRoot) continue;
    const note = (kind, names) => names.forEach((name) => globalThis.offered.add(`${host.localName} ${kind} ${name}`));
    const all = (selector) => [...host.shadowRoot.querySelectorAll(selector)];
    note("attribute", host.constructor.observedAttributes);
    const properties = Object.entries(Object.getOwnPropertyDescriptors(host.constructor.prototype));
    note("property", properties.filter(([, { set }]) => set).map(([name]) => name));
    note("slot", all("slot").filter((slot) => slot.assignedNodes().length > 0).map(({ name }) => name));
    for (const name of all("[part]").flatMap(({ part }) => [...part])) globalThis.offered.add(`part ${name}`);
  }
}

/** Runs in a page, and adds the events that bubble up to `offered`, with the fields of their details. */
function noteEvents() {
  globalThis.offered = new Set();
  const dispatch = EventTarget.prototype.dispatchEvent;
  EventTarget.prototype.dispatchEvent = function (event) {
    if (event.type.startsWith("starling-") && event.bubbles) {
      const fields = Object.keys(event.detail ?? {}).map((name) => `detail.${name}`);
      for (const name of ["", ...fields, event.cancelable ? "cancelable" : ""]) {
        globalThis.offered.add(`event ${event.type} ${name}`.trim());
      }
    }
    return dispatch.call(this, event);
  };
}

/** Brings the elements into the states that have all of their events, slots and parts. */
async function offeredBy(code, member) {
  const channel = await createRoom(member, member);
  await publish(channel, "tom", "Welcome");
  const slots = (...names) => names.map((name) => `<p slot="${name}">Own ${name}</p>`).join("");
  const tab = await Tab.open(code, member, `<script>(${noteEvents})()</script>${ELEMENTS}${element("badge")}
    ${element("chat", 'mark-read="false"', slots("header", "rooms", "footer", "signed-out"))}
    ${element("popup", `channel="${channel}"`)}`);
  const { page } = tab;
  const noteWith = (locator) => locator.first().waitFor().then(() => page.evaluate(noteElements));
  const chat = page.locator("starling-chat");
  await page.locator("starling-badge").getByRole("img", { name: "1 unread" }).waitFor();
  await noteWith(message(page, "Welcome"));
  await act(message(page, "Welcome"), "Reply in a thread");
  await say(page, "A reply", "Reply");
  await noteWith(message(page, "A reply"));
  await button(page, "Close the thread").click();
  await say(page, "Mine");
  const latest = async () => (await backend.history(channel)).messages.at(-1);
  const { mid } = await until(latest, ({ payload }) => payload.text === "Mine", "the own message");
  await backend.publish(channel, { type: "reaction", from: "tom", about: mid, payload: { text: "👍" } });
  await noteWith(message(page, "Mine").getByRole("button", { name: /👍/, pressed: false }));
  await act(message(page, "Mine"), "Delete");
  await noteWith(page.getByRole("alertdialog"));
  await button(page, "Cancel").click();
  await chat.evaluate((host, html) => host.insertAdjacentHTML("beforeend", html), slots("content"));
  await noteWith(page.getByText("Own content"));
  await page.getByRole("button", { name: /Open the chat/ }).click();
  await noteWith(message(page.locator("starling-popup"), "Mine"));
  await page.locator("starling-popup").evaluate((popup) => { popup.room = () => popup.missing.title; });
  await page.waitForFunction('offered.has("event starling-error")');
  await page.evaluate(async (url) => (await import(url)).signOut(), SCRIPT);
  await noteWith(page.getByText("Own signed-out"));
  const exported = await page.evaluate(async (url) => Object.keys(await import(url)), SCRIPT);
  return [...await page.evaluate("[...offered]"), ...exported.map((name) => `export ${name}`)].sort();
}

try {
  await until(() => backend.history("room:0").then(() => true, () => false), Boolean, "the tables");
  const [before, now] = [await offeredBy(released, "fay"), await offeredBy(today, "gus")];
  for (const scenario of [elementsContinue, nextMemberGetsNothing, clientContinues]) await scenario();
  console.log(JSON.stringify({ before, now }));
} catch (error) {
  const page = browser.contexts().at(-1)?.pages()[0];
  console.error(page?.problems, await page?.locator("body").ariaSnapshot().catch(String));
  throw error;
} finally {
  await browser.close();
}
