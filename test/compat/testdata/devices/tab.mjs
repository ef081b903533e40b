// Runs an app in Chromium, with the code of a release or of today. It takes these variables:
//
//   GATEWAY        the host and port of today's gateway
//   KEY            its API key, which also signs tokens
//   PUSH_SERVICE   the origin of a mock for Web Push

import { createECDH, randomBytes } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import { createRequire } from "node:module";
import { join } from "node:path";
import { Backend, signToken } from "../../../../client/js/dist/esm/backend.js";
import { Starling } from "../../../../client/js/dist/esm/index.js";
import { launch, newPage, until } from "../../../browser/lib/browser.mjs";
import { mockSubscribing } from "../../../browser/lib/push-service.mjs";

const { GATEWAY, KEY, PUSH_SERVICE } = process.env;
const TODAY = join(import.meta.dirname, "../../../..");
const ORIGIN = `http://${GATEWAY}`;
const { build } = createRequire(`${TODAY}/client/js/`)("esbuild");
const browser = await launch();
const clients = [];

const tokenOf = (member) => signToken(KEY, { sub: member, info: { name: nameOf(member) } });
/** The member "ann-7" is called "Ann". */
export const nameOf = (member) => member[0].toUpperCase() + member.slice(1).replace(/-.*/, "");

export const backend = new Backend({ url: ORIGIN, key: KEY });
/** What fixture.js needs. */
export const site = {
  address: GATEWAY,
  backend,
  async connect(member) {
    clients.unshift(new Starling(`${ORIGIN}/ws`, { token: await tokenOf(member) }));
    return clients[0];
  },
};

export const SCRIPT = `${ORIGIN}/starling-ui.js`;
export const ELEMENTS = `<script type="module" src="${SCRIPT}"></script>`;
export const element = (kind, more = "", content = "") => (
  `<starling-${kind} token-url="/token" ${more}>${content}</starling-${kind}>`);

const GET_TOKEN = 'async () => (await fetch("/token")).text()';

/** The pages that write and open the fixtures. Each takes the member, and the channels of the fixture. */
export const apps = {
  room: (_, [channel]) => ELEMENTS + element("room", `channel="${channel}"`),
  chat: () => ELEMENTS + element("chat"),
  offlineChat: (member) => `<script type="module">
    import { configure, Starling } from "${SCRIPT}";
    import { indexedDBStorage } from "${ORIGIN}/starling-ui/indexeddb.js";
    const options = { member: "${member}", getToken: ${GET_TOKEN}, storage: indexedDBStorage() };
    configure({ client: new Starling("${ORIGIN}/ws", options) });
  </script><starling-chat></starling-chat>`,
  client: (_, [channel, aiChannel]) => `<script type="module">
    import { DefaultChatTransport, MessageList, Starling, StarlingChat } from "/client.js";
    const client = new Starling("${ORIGIN}/ws", { getToken: ${GET_TOKEN} });
    const [room, ai] = [client.channel("${channel}"), client.channel("${aiChannel}")];
    const list = new MessageList(room);
    const chat = new StarlingChat(ai, { transport: new DefaultChatTransport({ fetch: () => new Promise(() => {}) }) });
    await Promise.all([room, ai].map((one) => one.join({ presence: "none" })));
    globalThis.app = { list, chat };
  </script>`,
};

/** Returns what a function returns, and closes the browser. After a failure, it prints what the latest page shows. */
export async function inBrowser(use) {
  try {
    return await use();
  } catch (error) {
    const page = browser.contexts().at(-1)?.pages()[0];
    console.error(page?.problems, await page?.locator("body").ariaSnapshot().catch(String));
    throw error;
  } finally {
    await Promise.all([browser, ...clients].map((one) => one.close()));
  }
}

/** Returns the client in a folder with Starling's code as an app bundles it. */
async function bundle(folder) {
  const contents = `export { DefaultChatTransport } from "ai";
    ${["index", "messages", "ai"].map((name) => `export * from "./dist/esm/${name}.js";`).join("")}`;
  const stdin = { contents, resolveDir: `${folder}/client/js` };
  return (await build({ stdin, bundle: true, format: "esm", write: false })).outputFiles[0].text;
}

const bundles = new Map();
const bundleOnce = (folder) => bundles.getOrInsertComputed(folder, bundle);

/** Runs in each page. Chromium's headless shell denies notifications. */
function allowNotifications() {
  Object.defineProperty(Notification, "permission", { value: "granted" });
  Notification.requestPermission = async () => "granted";
}

/** Runs in a page, and returns all that its origin has stored. */
async function readStorage() {
  const result = (request) => new Promise((resolve) => request.addEventListener("success", () => resolve(request.result)));
  const databases = [];
  for (const { name, version } of await indexedDB.databases()) {
    const database = await result(indexedDB.open(name));
    const stores = {};
    for (const storeName of database.objectStoreNames) {
      const store = database.transaction(storeName).objectStore(storeName);
      const [keys, values] = await Promise.all([result(store.getAllKeys()), result(store.getAll())]);
      stores[storeName] = Object.fromEntries(keys.map((key, i) => [key, values[i]]));
    }
    database.close();
    databases.push({ name, version, stores });
  }
  // These two belong to mockSubscribing.
  const { subscription: _, hasAsked: __, ...local } = localStorage;
  return { local, session: { ...sessionStorage }, databases };
}

/** Runs in a page, and stores what readStorage has returned. */
async function writeStorage({ local, session, databases }) {
  Object.assign(localStorage, local);
  Object.assign(sessionStorage, session);
  for (const { name, version, stores } of databases) {
    const request = indexedDB.open(name, version);
    request.addEventListener("upgradeneeded", () => {
      for (const [storeName, items] of Object.entries(stores)) {
        const store = request.result.createObjectStore(storeName);
        for (const [key, value] of Object.entries(items)) store.put(value, key);
      }
    });
    await new Promise((resolve) => request.addEventListener("success", resolve));
    request.result.close();
  }
}

/** A tab in a browser of its own. */
export class Tab {
  /** "up", "down", or "mute", in which requests arrive, but their answers don't. */
  network = "up";
  /** Whether the gateway seems to refuse messages. */
  isRefusing = false;
  #body = "";

  /** Opens an empty page. `release` is a folder with its code, and `storage` what `leave` has returned. */
  static async open({ release, member, storage }) {
    const tab = Object.assign(new Tab(), { release, member, page: await newPage(browser) });
    const { page } = tab;
    const server = createServer((request, response) => void tab.#serve(request, response)).listen(0, "127.0.0.1");
    await once(server.unref(), "listening");
    tab.origin = `http://127.0.0.1:${server.address().port}`;
    if (release) {
      await page.route(/starling-ui/, (route) => route.fulfill({
        path: `${release}/gateway/edge/elements/assets${new URL(route.request().url()).pathname}`,
        headers: { "access-control-allow-origin": "*" },
      }));
    }
    await page.routeWebSocket(/\/ws/, (socket) => tab.#forward(socket));
    const keys = { p256dh: createECDH("prime256v1").generateKeys("base64url"), auth: randomBytes(16).toString("base64url") };
    await page.addInitScript(allowNotifications);
    await page.addInitScript(mockSubscribing, { origin: PUSH_SERVICE, keys });
    await page.goto(`${tab.origin}/empty`);
    if (storage) await page.evaluate(writeStorage, storage);
    return tab;
  }

  /** Loads the app, with this HTML. */
  show(body) {
    this.#body = body;
    return this.page.goto(this.origin);
  }

  storage() {
    return this.page.evaluate(readStorage);
  }

  /** Leaves the app, and returns the browser's storage. */
  async leave() {
    await this.page.goto(`${this.origin}/empty`);
    return this.storage();
  }

  close() {
    return this.page.context().close();
  }

  async disconnect() {
    this.network = "down";
    await this.socket.close();
  }

  /** Waits until the storage has some texts, wherever the code keeps them. */
  async saves(...texts) {
    const saved = async () => JSON.stringify(await this.storage());
    for (const text of texts) await until(saved, (all) => all.includes(text), text);
  }

  /** Evaluates code once the page of `apps.client` has joined its channels. */
  async evaluate(code) {
    await this.page.waitForFunction("globalThis.app");
    return this.page.evaluate(code);
  }

  #forward(socket) {
    if (this.network !== "up") return socket.close();
    this.socket = socket;
    const server = socket.connectToServer();
    server.onMessage((frame) => this.network === "up" && socket.send(frame));
    return socket.onMessage((frame) => {
      const { type, id } = JSON.parse(frame);
      if (!this.isRefusing || type !== "publish") return server.send(frame);
      const payload = { code: "forbidden", message: "publish is not allowed" };
      return socket.send(JSON.stringify({ type: "error", id, payload, ts: Date.now() }));
    });
  }

  async #serve({ url }, response) {
    if (url === "/token") return response.end(await tokenOf(this.member));
    response.setHeader("content-type", `text/${url.endsWith(".js") ? "javascript" : "html"}; charset=utf-8`);
    if (url === "/client.js") return response.end(await bundleOnce(this.release ?? TODAY));
    if (url === "/starling-worker.js") return response.end(`importScripts("${ORIGIN}/starling-ui/worker.js");`);
    return response.end(`<!doctype html>${url === "/" ? this.#body : ""}`);
  }
}

/** Returns the texts of a channel's messages, or those of one thread. */
export async function textsIn(channel, query) {
  const { messages } = await backend.history(channel, { related: 0, ...query });
  return messages.map(({ payload }) => payload.text);
}
