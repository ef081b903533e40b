// A browser with tabs, in one process and with a simulated clock. Each page loads its own copy of the client, which
// only sees that page's storage and timers.

import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { socketsTo } from "./simulation.mjs";
import { Gateway, storageIn, tokenOf } from "./tab.mjs";

// CLIENT_DIST tests the dist/ of another commit.
const DIST = process.env.CLIENT_DIST ?? fileURLToPath(new URL("../../dist", import.meta.url));
const GLOBALS = ["globalThis", "sessionStorage", "localStorage", "setTimeout", "clearTimeout", "XMLHttpRequest"];
const BUNDLES = ["index", "messages", "sharing", "files"].map(
  (name) => new Function("module", ...GLOBALS, readFileSync(`${DIST}/cjs/${name}.js`, "utf8")),
);
const UPLOAD_MS = 4_000;

export class Browser {
  /** The time of the timers, and how far the date is ahead of it. */
  now = 0;
  dateAheadMs = 1_800_000_000_000;
  gateway = new Gateway();
  /** Who is signed in at the app, and how its token route behaves: "works", "slow" or "fails". */
  session = "ada";
  route = "works";
  localStorage = {};
  #timers = new Set();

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

  /** Loads a page. heard learns when getToken answers, with a member or with undefined. */
  load(sessionStorage, heard) {
    const page = { sessionStorage, isOpen: true };
    const setTimeout = (run, ms) => {
      const timer = { at: this.now + Math.max(1, ms || 0), run: () => page.isOpen && run() };
      this.#timers.add(timer);
      return timer;
    };
    const clearTimeout = (timer) => this.#timers.delete(timer);
    const globals = [
      { performance: { now: () => this.now } }, storageIn(() => sessionStorage), storageIn(() => this.localStorage),
      setTimeout, clearTimeout, this.#uploader(setTimeout),
    ];
    for (const bundle of BUNDLES) {
      const module = {};
      bundle(module, ...globals);
      Object.assign(page, module.exports);
    }
    const getToken = async () => {
      const member = this.route === "fails" ? undefined : this.session;
      await new Promise((resume) => setTimeout(resume, this.route === "slow" ? 5_000 : 20));
      heard(member);
      if (!member) throw new Error("the token route has failed");
      return tokenOf(member);
    };
    const WebSocket = class extends socketsTo(this.gateway) {
      emit(...args) {
        return page.isOpen && super.emit(...args);
      }
    };
    page.client = new page.Starling(this.gateway.url, { getToken, WebSocket, random: () => 1 });
    page.client.on("error", () => {});
    return page;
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
