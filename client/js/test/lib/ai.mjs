// Devices and routes for AI chats on real gateways.

import { Starling } from "@starling/client";
import { StarlingChat } from "@starling/client/ai";
import * as ai from "ai";
import { WebSocket } from "ws";

export { ai, StarlingChat };

export const says = (...deltas) =>
  [{ type: "text-start", id: "t" }, ...deltas.map((delta) => ({ type: "text-delta", id: "t", delta })), { type: "text-end", id: "t" }];

/** A network for one device. `down` ends its connections, and `silent` only drops what they carry. */
export function network() {
  const sockets = new Set();
  let state = "up";
  class Socket extends WebSocket {
    constructor(url, ...rest) {
      super(state === "up" ? url : url.replace("/ws", "/blocked"), ...rest);
      sockets.add(this);
    }

    emit(type, ...args) {
      return state === "silent" && type === "message" ? false : super.emit(type, ...args);
    }

    send(data) {
      if (state !== "silent") super.send(data);
    }
  }
  const set = (next) => {
    if (next === "down" || state === "silent") for (const socket of sockets) socket.terminate();
    state = next;
  };
  return { WebSocket: Socket, set, get isUp() { return state === "up"; } };
}

/** Gives the chats that are created next a sessionStorage, which is kept in a Map. */
export function setSessionStorage(stored) {
  const value = {
    getItem: (key) => stored.get(key), setItem: (key, text) => stored.set(key, text), removeItem: (key) => stored.delete(key),
  };
  Object.defineProperty((globalThis.window ??= {}), "sessionStorage", { value, configurable: true });
}

/** Opens a page with a chat. `stored` is its sessionStorage. */
export function device(url, name, { stored = new Map(), net = network(), member = "ada", client: given, ...options } = {}) {
  const client = given ?? new Starling(url, { member, WebSocket: net.WebSocket, backoff: { firstMs: 20, maxMs: 100 } });
  const channel = client.channel(name);
  for (const source of [client, channel]) source.on("error", () => {});
  void channel.join({ presence: "none" });
  setSessionStorage(stored);
  const chat = new StarlingChat(channel, options);
  const close = () => {
    chat.close();
    return client.close();
  };
  return { chat, channel, client, net, stored, close };
}

/** Returns the SDK's own chat, with the state that `useChat` gives it. */
export function sdkChat(options) {
  const state = {
    status: "ready", messages: [], snapshot: (value) => structuredClone(value),
    pushMessage: (message) => { state.messages = [...state.messages, structuredClone(message)]; },
    replaceMessage: (index, message) => { state.messages = state.messages.with(index, structuredClone(message)); },
  };
  return new (class extends ai.AbstractChat {})({ state, ...options });
}
