// The own messages of a channel that no gateway has accepted yet. They outlive a message list, and in
// browsers a reload.

import type { Channel } from "./channel.js";
import type { StarlingError } from "./errors.js";
import { type Item, NONE } from "./item.js";

// Gateways recognize a repeated publish for two minutes.
const RESEND_MS = 100_000;
const RELOADED = { name: "TimeoutError", code: "timeout", message: "not accepted before the page was reloaded" };

/** The outcome of an attempt to publish. */
export type Reply = Promise<{ mid: string }>;
type Failure = Pick<StarlingError, "name" | "code" | "message">;
type Attempt = [item: Item, reply: Reply, failure?: Failure];

const byChannel = new WeakMap<object, Unsent>();
const members = new WeakMap<object, string>();

/** Returns this member's id, also while there is no connection, or "" if it is not known yet. */
export function memberOf({ client }: Channel): string {
  if (client.status.memberId) members.set(client, client.status.memberId);
  return members.get(client) ?? "";
}

export class Unsent {
  #channel: Channel;
  /** By key. */
  #attempts = new Map<string, Attempt>();
  /** The name in sessionStorage, once the member is known. */
  #name: string | undefined;
  /** The messages from before a reload, until the channel is joined. */
  #waiting: { item: Item; failure?: Failure }[] = [];

  static _of(channel: Channel): Unsent {
    const unsent = byChannel.get(channel) ?? new Unsent(channel);
    byChannel.set(channel, unsent);
    return unsent;
  }

  constructor(channel: Channel) {
    this.#channel = channel;
  }

  /** Returns all attempts. Once the channel is joined, they include those from before a reload. */
  _all(): Attempt[] {
    if (this.#channel.state === "joined") this.#store(() => this.#restore());
    this.#save();
    return [...this.#attempts.values()];
  }

  /** Publishes an item. about is the mid in its payload, which is sent as a field if gateways accept that. */
  _publish(item: Item, about?: string): Reply {
    // After a failure, nobody knows whether the message was accepted, so each attempt has the same key.
    const reply = this.#channel.publish(item.type, item.payload, {
      except: "none", key: item.key, about: item.about ?? about, aboutIsOptional: !item.about && about !== undefined,
    });
    this._set(item, reply);
    // After a reload, there may be no list that shows it.
    reply.then(() => this._delete(item.key), () => {});
    return reply;
  }

  _set(item: Item, reply: Reply, error?: Failure): void {
    const failure = error && { name: error.name, code: error.code, message: error.message };
    this.#attempts.set(item.key, [item, reply, failure]);
    this.#save();
  }

  _delete(key: string): void {
    if (this.#attempts.delete(key)) this.#save();
  }

  #save(): void {
    const saved = [...this.#attempts.values()].map(([item, , failure]) => ({ item, failure }));
    this.#store((name) => {
      if (this.#waiting.length + saved.length === 0) sessionStorage.removeItem(name);
      else sessionStorage.setItem(name, JSON.stringify([...this.#waiting, ...saved]));
    });
  }

  /** Calls use with the name in sessionStorage, if the member is known. Reads what it has first. */
  #store(use: (name: string) => void): void {
    const member = memberOf(this.#channel);
    if (!member) return;
    const name = `starling ${JSON.stringify([member, this.#channel.name])}`;
    try {
      if (name !== this.#name) {
        [this.#name, this.#waiting] = [name, []];
        this.#waiting = [...JSON.parse(sessionStorage.getItem(name) ?? "[]")];
      }
      use(name);
    } catch {
      // There is no storage, it is full, or something else has written to it.
    }
  }

  #restore(): void {
    // Each step saves the rest.
    for (let saved; (saved = this.#waiting.shift());) {
      const item = { ...saved.item, related: NONE };
      if (this.#attempts.has(item.key)) continue;
      if (!saved.failure && Date.now() - item.ts < RESEND_MS) {
        void this._publish(item);
        continue;
      }
      const error = Object.assign(new Error(), saved.failure ?? RELOADED);
      const reply = Promise.reject(error);
      reply.catch(() => {});
      this._set(item, reply, error);
    }
  }
}
