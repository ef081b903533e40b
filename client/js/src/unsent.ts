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

export class Unsent {
  #channel: Channel;
  /** By key. */
  #attempts = new Map<string, Attempt>();
  /** The name in sessionStorage, once the member is known. */
  #name: string | undefined;

  static _of(channel: Channel): Unsent {
    const unsent = byChannel.get(channel) ?? new Unsent(channel);
    byChannel.set(channel, unsent);
    return unsent;
  }

  constructor(channel: Channel) {
    this.#channel = channel;
  }

  /** Returns all attempts. Once the channel is joined, they include those from before a reload. */
  _all(member: string): Attempt[] {
    const name = `starling ${JSON.stringify([member, this.#channel.name])}`;
    if (member && name !== this.#name && this.#channel.state === "joined") this.#restore(name);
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
    if (!this.#name) return;
    const saved = [...this.#attempts.values()].map(([item, , failure]) => ({ item, failure }));
    try {
      if (saved.length > 0) sessionStorage.setItem(this.#name, JSON.stringify(saved));
      else sessionStorage.removeItem(this.#name);
    } catch {
      // There is no storage, or it is full.
    }
  }

  #restore(name: string): void {
    this.#name = name;
    try {
      const saved: { item: Item; failure?: Failure }[] = JSON.parse(sessionStorage.getItem(name) ?? "[]");
      for (const { item: fields, failure } of saved) {
        const item = { ...fields, related: NONE };
        if (this.#attempts.has(item.key)) continue;
        if (!failure && Date.now() - item.ts < RESEND_MS) {
          void this._publish(item);
          continue;
        }
        const error = Object.assign(new Error(), failure ?? RELOADED);
        const reply = Promise.reject(error);
        reply.catch(() => {});
        this._set(item, reply, error);
      }
    } catch {
      // There is no storage, or something else has written to it.
    }
    this.#save();
  }
}
