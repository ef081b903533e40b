// A tab that can be reloaded, and a gateway with a history behind a line that can fail. The clock is simulated.

import { Starling } from "@starling/client";
import { mockClock } from "./clock.mjs";
import { FakeGateway } from "./fake.mjs";
import { socketsTo } from "./simulation.mjs";

const KEYS_MS = 120_000;
export const tokenOf = (sub) => `e30.${Buffer.from(JSON.stringify({ sub })).toString("base64url")}.x`;

export class Gateway extends FakeGateway {
  url = "ws://gateway/ws";
  answers = new Set(["leave", "ping", "auth", "read", "close"]);
  /** "online", "offline", "dead" (nothing arrives) or "deaf" (nothing comes back). */
  line = "online";
  events = [];
  hasHistory = true;
  /** How long a publish takes. */
  publishMs = 0;
  /** The channels that can't be joined. */
  closed = new Set();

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

  #answer(conn, frame) {
    const { channel, type, payload, key, about, mid } = frame.payload ?? {};
    const refuse = (code) => conn.error(frame, { code, message: code, channel, request: frame.type });
    if (frame.type === "join") return this.closed.has(channel) ? refuse("forbidden") : conn.joined(frame);
    if (frame.type === "history") {
      const messages = this.events.filter((event) => event.channel === channel);
      return this.hasHistory ? conn.reply(frame, { messages, more: false }) : refuse("bad_request");
    }
    if (frame.type === "delete") {
      Object.assign(this.events.find((event) => event.mid === mid), { deleted: true, payload: null });
      return conn.reply(frame, { mid });
    }
    if (frame.type === "upload") return conn.reply(frame, { url: "v1/files/a", expiresAt: Date.now() + 900_000 });
    if (frame.type !== "publish") return undefined;
    if (payload === "rude") return refuse("rejected");
    let event = this.events.find((earlier) => earlier.key === key && Date.now() - earlier.ts < KEYS_MS);
    if (!event) {
      const from = conn.query.get("member");
      // Time passes on the way.
      event = { channel, type, payload, key, about, from, mid: `m-${this.events.length}`, ts: Date.now() + ++this.aheadMs };
      this.events.push(event);
      conn.send(type, payload, event);
    }
    return conn.reply(frame, { mid: event.mid });
  }
}

/** Returns a Storage that keeps its items in the object that a function returns. */
export const storageIn = (items) => ({
  get length() { return Object.keys(items()).length; },
  key: (index) => Object.keys(items())[index],
  getItem: (name) => items()[name] ?? null,
  setItem: (name, value) => (items()[name] = value),
  removeItem: (name) => delete items()[name],
});

/** `load` begins a new page and returns its client, and `add` returns another one. `session` is who is signed in. */
export function openTab(t, storage = {}) {
  const tab = { ...mockClock(t), gateway: new Gateway(), session: "ada", storage: { ...storage } };
  tab.add = (member) => {
    const page = globalThis.sessionStorage;
    const Socket = socketsTo(tab.gateway);
    const client = new Starling(tab.gateway.url, {
      random: () => 1, WebSocket: Socket,
      getToken: () => (page === globalThis.sessionStorage ? tokenOf(member ?? tab.session) : new Promise(() => {})),
    });
    client.on("error", () => {});
    return client;
  };
  tab.load = () => {
    // The previous page just ends.
    tab.timers.clear();
    for (const { socket } of tab.gateway.conns.splice(0)) socket.send = () => {};
    globalThis.sessionStorage = storageIn(() => tab.storage);
    return tab.add();
  };
  t.after(() => delete globalThis.sessionStorage);
  return tab;
}
