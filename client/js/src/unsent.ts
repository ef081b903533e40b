// The own messages of a channel that no gateway has accepted yet. They outlive a message list, and in
// browsers a reload. The lists of all bundles share one object, so its methods have no underscore, which
// would be minified.

import type { Channel } from "./channel.js";
import type { StarlingError } from "./errors.js";
import { type Item, NONE } from "./item.js";
import { shared } from "./shared.js";

// Gateways recognize a repeated publish for two minutes.
const RESEND_MS = 100_000;
const RELOADED = { name: "TimeoutError", code: "timeout", message: "not accepted before the page was reloaded" };
const CLOSED = { name: "ClosedError", code: "closed", message: "not accepted before the client was closed" };

/** The outcome of an attempt to publish. */
export type Reply = Promise<{ mid: string }>;
type Failure = Pick<StarlingError, "name" | "code" | "message">;
type Attempt = [item: Item, reply: Reply, failure?: Failure];

/** Returns this member's id, also while there is no connection, or "" if it is not known. */
export const memberOf = ({ client }: Channel): string => client.member ?? client.status.memberId;

export class Unsent {
  #channel: Channel;
  /** By key. */
  #attempts = new Map<string, Attempt>();
  /** The name in sessionStorage, once the member is known. */
  #name: string | undefined;
  /** Whether the client has connected anew since then, and has not learned for whom. */
  #isAuthorUnknown = false;
  /** The messages from before a reload or a sign-out, until the channel is joined. */
  #waiting: { item: Item; failure?: Failure }[] = [];
  /** They take back the attempts that have no reply yet, by key. */
  #pending = new Map<string, AbortController>();

  static of(channel: Channel): Unsent {
    return shared(channel, "unsent", () => new Unsent(channel));
  }

  constructor(channel: Channel) {
    this.#channel = channel;
    channel.on("starling:reset", (isConnecting: boolean) => {
      this.#putAside();
      this.#isAuthorUnknown ||= isConnecting;
    });
  }

  /** Returns all attempts. Once the channel is joined, they include those from before a reload. */
  all(): Attempt[] {
    this.#load();
    if (this.#channel.state === "joined" && memberOf(this.#channel)) this.#restore();
    this.#save();
    return [...this.#attempts.values()];
  }

  /** Publishes an item. about is the mid in its payload, which is sent as a field if gateways accept that. */
  publish(item: Item, about?: string): Reply {
    const controller = new AbortController();
    this.#pending.set(item.key, controller);
    // After a failure, nobody knows whether the message was accepted, so each attempt has the same key.
    const reply = this.#channel.publish(item.type, item.payload, {
      except: "none", key: item.key, about: item.about ?? about, aboutIsOptional: !item.about && about !== undefined,
      withdrawn: controller.signal,
    });
    this.set(item, reply);
    // After a reload, there may be no list that shows it.
    reply.then(() => this.delete(item.key), () => {});
    return reply;
  }

  /** Forgets an attempt, and cancels it unless a gateway may have accepted it. Returns its reply. */
  withdraw(key: string): Reply | undefined {
    const reply = this.#attempts.get(key)?.[1];
    this.#pending.get(key)?.abort();
    this.delete(key);
    return reply;
  }

  has(key: string): boolean {
    return this.#attempts.has(key);
  }

  set(item: Item, reply: Reply, error?: Failure): void {
    const failure = error && { name: error.name, code: error.code, message: error.message };
    this.#attempts.set(item.key, [item, reply, failure]);
    this.#save();
  }

  delete(key: string): void {
    this.#pending.delete(key);
    if (this.#attempts.delete(key)) this.#save();
  }

  /** Keeps the attempts as failed ones, which only their author gets back. */
  #putAside(): void {
    if (this.#isAuthorUnknown) this.#attempts.clear();
    for (const [item, , failure = CLOSED] of this.#attempts.values()) this.#waiting.push({ item, failure });
    this.#attempts.clear();
    this.#pending.clear();
    this.#write();
  }

  #save(): void {
    this.#load();
    if (memberOf(this.#channel)) this.#write();
  }

  #write(): void {
    const saved = [...this.#waiting, ...[...this.#attempts.values()].map(([item, , failure]) => ({ item, failure }))];
    try {
      if (this.#name && saved.length > 0) sessionStorage.setItem(this.#name, JSON.stringify(saved));
      else if (this.#name) sessionStorage.removeItem(this.#name);
    } catch {
      // There is no storage, or it is full.
    }
  }

  /** Reads the member's messages from sessionStorage, once it is known or has changed. */
  #load(): void {
    const member = memberOf(this.#channel);
    const name = `starling ${JSON.stringify([member, this.#channel.name])}`;
    if (member) this.#isAuthorUnknown = false;
    if (!member || name === this.#name) return;
    [this.#name, this.#waiting] = [name, []];
    try {
      this.#waiting = [...JSON.parse(sessionStorage.getItem(name) ?? "[]")].filter((saved) => saved?.item);
    } catch {
      // There is no storage, or something else has written to it.
    }
  }

  #restore(): void {
    // Each step saves the rest.
    for (let saved; (saved = this.#waiting.shift());) {
      const item = { ...saved.item, related: NONE };
      if (this.#attempts.has(item.key)) continue;
      if (!saved.failure && Date.now() - item.ts < RESEND_MS) {
        void this.publish(item);
        continue;
      }
      const error = Object.assign(new Error(), saved.failure ?? RELOADED);
      const reply = Promise.reject(error);
      reply.catch(() => {});
      this.set(item, reply, error);
    }
  }
}
