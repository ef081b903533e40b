// A tab that can be reloaded, and a gateway with a history behind a line that can fail. The clock is simulated.

import { Starling } from "@starling/client";
import { mockClock } from "./clock.mjs";
import { FakeGateway } from "./fake.mjs";
import { socketsTo } from "./simulation.mjs";

const KEYS_MS = 120_000;
const WEEK_MS = 7 * 24 * 3_600_000;
export const tokenOf = (sub) => `e30.${Buffer.from(JSON.stringify({ sub })).toString("base64url")}.x`;

export class Gateway extends FakeGateway {
  url = "ws://gateway/ws";
  answers = new Set(["leave", "ping", "auth", "read", "close"]);
  /** "online", "offline", "dead" (nothing arrives) or "deaf" (nothing comes back). */
  line = "online";
  events = [];
  hasHistory = true;
  isKept = true;
  /** While it is "down", replies have `partial`. */
  database = "up";
  /** How long a publish takes. */
  publishMs = 0;
  /** The channels that can't be joined. */
  closed = new Set();
  #count = 0;

  accept(socket, request) {
    super.accept(socket, request);
    const conn = this.conns.at(-1);
    if (this.line === "offline") return socket.terminate();
    const { send } = socket;
    socket.send = (data) => this.line === "online" && send(data);
    conn.query.set("member", JSON.parse(Buffer.from(conn.token.split(".")[1], "base64url")).sub);
    conn.welcome();
    return socket.on("message", (data) => {
      const frame = JSON.parse(data);
      if (frame.type === "publish" && this.publishMs) setTimeout(() => this.#answer(conn, frame), this.publishMs);
      else if (/online|deaf/.test(this.line)) this.#answer(conn, frame);
    });
  }

  /** Returns the stored messages as "member channel payload". */
  get stored() {
    return this.events.filter(({ deleted }) => !deleted)
      .map(({ from, channel, payload }) => `${from} ${channel} ${payload.text ?? payload}`);
  }

  cut() {
    this.line = "offline";
    for (const { socket } of this.conns) socket.terminate();
  }

  /** Loses what the database lacks. */
  restart() {
    this.cut();
    this.events = this.events.filter(({ isLost }) => !isLost);
  }

  #answer(conn, frame) {
    const { channel, type, payload, key, about, mid, ageMs } = frame.payload ?? {};
    const refuse = (code, more) => conn.error(frame, { code, message: code, channel, request: frame.type, ...more });
    const isDown = this.database === "down";
    if (!isDown) for (const event of this.events) delete event.isLost;
    if (frame.type === "join") {
      return this.closed.has(channel) ? refuse("forbidden") : conn.joined(frame, { kept: this.isKept });
    }
    if (frame.type === "edit") {
      Object.assign(this.events.find((event) => event.mid === mid), { rev: 1, payload });
      conn.send("starling:edited", { channel, mid, rev: 1, payload });
      return conn.reply(frame, { mid, rev: 1 });
    }
    if (frame.type === "history") {
      const messages = this.events.filter((event) => event.channel === channel);
      return this.hasHistory ? conn.reply(frame, { messages, more: false }) : refuse("bad_request");
    }
    if (frame.type === "delete") {
      Object.assign(this.events.find((event) => event.mid === mid), { deleted: true, payload: null });
      conn.send("starling:deleted", { channel, mid });
      return conn.reply(frame, { mid });
    }
    if (frame.type === "upload") return conn.reply(frame, { url: "v1/files/a", expiresAt: Date.now() + 900_000 });
    if (frame.type !== "publish") return undefined;
    if (payload === "rude") return refuse("rejected");
    const isLate = ageMs !== undefined;
    if (isLate && (!this.isKept || ageMs > WEEK_MS)) return refuse("too_late");
    let event = this.events.find((earlier) => earlier.key === key && (isLate || Date.now() - earlier.ts < KEYS_MS));
    if (!event && isLate && isDown) return refuse("unavailable", { reason: "database", scope: "request" });
    if (!event) {
      const from = conn.query.get("member");
      // Time passes on the way.
      event = { channel, type, payload, key, about, from, mid: `m-${this.#count++}`, ts: Date.now() + ++this.aheadMs };
      this.events.push(Object.assign(event, isDown && { isLost: true }));
      conn.send(type, payload, event);
    }
    return conn.reply(frame, { mid: event.mid, partial: event.isLost });
  }
}

/** Returns a Storage that keeps its items in the object that a function returns. */
export const storageIn = (items) => new Proxy({
  getItem: (name) => items()[name] ?? null,
  setItem: (name, value) => (items()[name] = value),
  removeItem: (name) => delete items()[name],
}, {
  ownKeys: () => Object.keys(items()),
  getOwnPropertyDescriptor: (_, name) => Object.getOwnPropertyDescriptor(items(), name),
});

/**
 * `load` kills the page, begins a new one and returns its client, and `add` returns another one. `session` is who is
 * signed in. `storage` has the members' items in localStorage, and `released` those in sessionStorage.
 */
export function openTab(t, released = {}) {
  const local = {};
  const tab = { ...mockClock(t), gateway: new Gateway(), session: "ada", released: { ...released } };
  Object.defineProperty(tab, "storage", {
    get: () => Object.fromEntries(Object.entries(local).filter(([key]) => key.startsWith("starling "))),
  });
  tab.add = (member, options) => {
    const page = globalThis.window?.sessionStorage;
    const Socket = socketsTo(tab.gateway);
    const getToken = () => {
      if (page !== globalThis.window?.sessionStorage) return new Promise(() => {});
      return tab.session && tokenOf(member ?? tab.session);
    };
    const client = new Starling(tab.gateway.url, { random: () => 1, WebSocket: Socket, getToken, ...options });
    client.on("error", () => {});
    return client;
  };
  tab.load = (options) => {
    tab.timers.clear();
    for (const { socket } of tab.gateway.conns.splice(0)) socket.send = () => {};
    Object.defineProperty(globalThis.window, "sessionStorage", { value: storageIn(() => tab.released), configurable: true });
    return tab.add(undefined, options);
  };
  const { window } = globalThis;
  const before = window && Object.getOwnPropertyDescriptor(window, "localStorage");
  Object.defineProperty((globalThis.window ??= {}), "localStorage", { value: storageIn(() => local), configurable: true });
  t.after(() => {
    delete globalThis.window?.sessionStorage;
    if (before) Object.defineProperty(window, "localStorage", before);
    else if (window) delete window.localStorage;
    else delete globalThis.window;
  });
  return tab;
}

/** Removes the unsent messages of earlier tests. After `clear()`, their clients would store them again. */
export function forgetUnsent() {
  for (const key of Object.keys(window.localStorage)) if (key.startsWith("starling ")) window.localStorage.removeItem(key);
}
