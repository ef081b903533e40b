// A browser with tabs, in one process and with a simulated clock. Each page loads its own copy of the client and of
// the components' state, which only see that page's storage and timers.

import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { buildSync } from "esbuild";
import { socketsTo } from "./simulation.mjs";
import { Gateway, storageIn, tokenOf } from "./tab.mjs";

// CLIENT_DIST tests the dist/ of another commit.
const DIST = process.env.CLIENT_DIST ?? fileURLToPath(new URL("../../dist", import.meta.url));
const GLOBALS = [
  "globalThis", "window", "document", "addEventListener", "sessionStorage", "setTimeout", "clearTimeout",
  "XMLHttpRequest", "require",
];
const COMPONENTS = buildSync({
  stdin: {
    contents: 'export { Session } from "./state/session.ts"; export * from "./writing/drafts.ts";',
    resolveDir: fileURLToPath(new URL("../../../ui/src", import.meta.url)),
  },
  bundle: true, packages: "external", format: "cjs", write: false,
}).outputFiles[0].text;
const BUNDLES = ["index", "messages", "sharing", "files"].map((name) => readFileSync(`${DIST}/cjs/${name}.js`, "utf8"))
  .concat(COMPONENTS).map((code) => new Function("module", ...GLOBALS, code));
const STORAGE_MS = 3;
const UPLOAD_MS = 4_000;

export class Browser {
  /** The time of the timers, and how far the date is ahead of it. */
  now = 0;
  dateAheadMs = 1_800_000_000_000;
  gateway = new Gateway();
  /** Who is signed in at the app, or null, and how its token route behaves: "works", "slow" or "fails". */
  session = "ada";
  route = "works";
  localStorage = {};
  #timers = new Set();
  #pages = [];

  /** Runs pending promises, and everything that is due within ms. */
  async tick(ms = 0) {
    for (const end = this.now + ms; ;) {
      await new Promise(setImmediate);
      let next;
      for (const timer of this.#timers) if (timer.at <= end && !(next?.at <= timer.at)) next = timer;
      this.now = next?.at ?? end;
      if (!next) return;
      this.#timers.delete(next);
      next.run();
    }
  }

  /**
   * Loads a page. heard learns when getToken answers: with a member, null, or undefined for a failure. An app has no
   * page's events, and a storage that takes time.
   */
  load(sessionStorage, { heard, member, isApp }) {
    const events = new EventTarget();
    const page = { sessionStorage, isOpen: true };
    page.emit = (type, fields) => page.isOpen && events.dispatchEvent(Object.assign(new Event(type), fields));
    this.#pages.push(page);
    const setTimeout = (run, ms, ...args) => this.#later(ms, () => page.isOpen && run(...args));
    const clearTimeout = (timer) => this.#timers.delete(timer);
    const localStorage = this.#localStorageOf(page);
    const slowly = (name) => (...args) => new Promise((done) => setTimeout(() => done(localStorage[name](...args)), STORAGE_MS));
    const storage = isApp ? { getItem: slowly("getItem"), setItem: slowly("setItem"), removeItem: slowly("removeItem") } : undefined;
    const addEventListener = isApp ? undefined : (type, listener, { signal } = {}) => {
      events.addEventListener(type, listener);
      signal?.addEventListener("abort", () => events.removeEventListener(type, listener));
    };
    const document = { hidden: false, hasFocus: () => true, addEventListener() {}, removeEventListener() {} };
    const window = isApp ? {} : { localStorage, sessionStorage: storageIn(() => sessionStorage) };
    const globals = [
      { performance: { now: () => this.now }, addEventListener }, window,
      isApp ? undefined : document, addEventListener, window.sessionStorage,
      setTimeout, clearTimeout, this.#uploader(setTimeout), (name) => (name === "react" ? { createContext() {} } : page),
    ];
    for (const bundle of BUNDLES) {
      const module = {};
      bundle(module, ...globals);
      Object.assign(page, module.exports);
    }
    const getToken = async () => {
      const session = this.route === "fails" ? undefined : this.session;
      await new Promise((resume) => setTimeout(resume, this.route === "slow" ? 5_000 : 20));
      heard(session);
      if (session === undefined) throw new Error("the token route has failed");
      return session && tokenOf(session);
    };
    const WebSocket = class extends socketsTo(this.gateway) {
      emit(...args) {
        return page.isOpen && super.emit(...args);
      }
    };
    page.client = new page.Starling(this.gateway.url, { getToken, member, storage, WebSocket, random: () => 1 });
    page.client.on("error", () => {});
    return page;
  }

  #later(ms, run) {
    const timer = { at: this.now + Math.max(1, ms || 0), run };
    this.#timers.add(timer);
    return timer;
  }

  /** Returns a localStorage whose changes the other pages hear of. */
  #localStorageOf(page) {
    const changed = (key) => {
      for (const other of this.#pages) if (other !== page) this.#later(1, () => other.emit("storage", { key }));
      return true;
    };
    const items = new Proxy(this.localStorage, {
      set: (all, key, value) => all[key] === value || (Reflect.set(all, key, value) && changed(key)),
      deleteProperty: (all, key) => !(key in all) || (delete all[key] && changed(key)),
    });
    return storageIn(() => items);
  }

  /** Returns an XMLHttpRequest whose uploads take a while, and fail unless the line is up all that time. */
  #uploader(setTimeout) {
    const isUp = () => this.gateway.line === "online";
    const answer = { status: 200, responseText: '{"id":"file"}', getResponseHeader: () => null };
    return class {
      upload = {};
      open() {}
      abort() {}
      send() {
        if (!isUp()) return setTimeout(() => this.onerror());
        this.upload.onprogress({ loaded: 1 });
        return setTimeout(() => (isUp() ? Object.assign(this, answer).onload() : this.onerror()), UPLOAD_MS);
      }
    };
  }
}
