// The own messages of a channel that no gateway has accepted yet. They outlive a message list, and in
// browsers a reload. The lists of all bundles share one object, so its methods have no underscore, which
// would be minified.

import type { Channel } from "../channel/channel.js";
import type { StarlingError } from "../base/errors.js";
import { type Item, NONE, remember } from "./item.js";
import { shared } from "../base/shared.js";
import type { Progress, Published } from "../base/types.js";

// Gateways recognize a repeated publish for two minutes.
const RESEND_MS = 100_000;
// How far the clock of this device may be ahead.
const SKEW_MS = 60_000;
// How many of the latest events may hide a message whose answer was lost.
const SEARCHED = 200;
const TOO_LATE = { name: "StarlingError", code: "too_late", message: "the message may have been published" };
const RELOADED = { name: "TimeoutError", code: "timeout", message: "not accepted before the page was reloaded" };
const CLOSED = { name: "ClosedError", code: "closed", message: "not accepted before the client was closed" };

/** The outcome of an attempt to publish. */
export type Reply = Promise<{ mid: string }>;
type Failure = Pick<StarlingError, "name" | "code" | "message">;
type Attempt = [item: Item, reply: Reply, failure?: Failure];
type Saved = { item: Item; failure?: Failure };

/** What is known about all attempts to publish a message. */
interface Trail extends Progress {
  /** No gateway has accepted it before this time. */
  since: number;
}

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
  /** The messages from before a reload or a sign-out, until the join is answered. */
  #waiting: Saved[] = [];
  /** By key. */
  #progress = new Map<string, Trail>();
  /** The keys of the latest accepted messages, by mid. */
  #accepted = new Map<string | undefined, string>();

  static of(channel: Channel): Unsent {
    return shared(channel, "unsent", () => new Unsent(channel));
  }

  constructor(channel: Channel) {
    this.#channel = channel;
    channel.on("starling:reset", (isConnecting: boolean) => {
      this.#putAside();
      this.#isAuthorUnknown ||= isConnecting;
    });
    // The client may have learned who has written them.
    channel.on("starling:status", () => this.#attempts.size > 0 && this.#save());
  }

  /** Returns all attempts. Once the join is answered, they include those from before a reload. */
  all(): Attempt[] {
    this.#load();
    if (/joined|refused/.test(this.#channel.state) && memberOf(this.#channel)) this.#restore();
    this.#save();
    return [...this.#attempts.values()];
  }

  /** Publishes an item. about is the mid in its payload, which is sent as a field if gateways accept that. */
  publish(item: Item, about?: string, givenAuthor?: number): Reply {
    const { answeredAt = item.ts - SKEW_MS } = this.#channel.client;
    const author = this.has(item.key) ? 0 : givenAuthor;
    const progress: Trail = { since: answeredAt, author, ...this.#progress.get(item.key) };
    this.#progress.set(item.key, progress);
    // After a failure, nobody knows whether the message was accepted, so each attempt has the same key.
    const reply = this.#channel.publish(item.type, item.payload, {
      except: "none", key: item.key, about: item.about ?? about, aboutIsOptional: !item.about && about !== undefined,
      progress,
    });
    progress.author ??= this.#channel.client.asked;
    this.set(item, reply);
    // After a reload, there may be no list that shows it.
    reply.then(({ mid }) => {
      remember(this.#accepted, mid, item.key);
      this.delete(item.key);
    }, () => {});
    return reply;
  }

  /**
   * Cancels and forgets an attempt. Resolves to its mid if a gateway has accepted it, and rejects if that
   * remains unknown.
   */
  async withdraw(key: string): Promise<string | undefined> {
    const [item, reply] = this.#attempts.get(key) ?? [];
    const progress = this.#progress.get(key);
    const member = memberOf(this.#channel);
    progress?.cancel?.();
    this.delete(key);
    const accepted = await reply?.catch(() => undefined);
    if (accepted || !item || !progress?.isInDoubt) return accepted?.mid;
    return this.#find(item, member, progress.since).catch((cause) => {
      throw Object.assign(new Error(), TOO_LATE, { cause });
    });
  }

  /**
   * Resolves to the mid of a message whose answer was lost, if the history has it. If it arrives later, it is
   * deleted. Only a publish with its key can tell the mid, so that waits until the same text is public.
   */
  async #find({ key, type, payload, about, ts }: Item, member: string, since: number): Promise<string | undefined> {
    const channel = this.#channel;
    const isRecent = () => Date.now() - ts < RESEND_MS && memberOf(channel) === member;
    const text = JSON.stringify([type, payload]);
    const isSame = (other: Item | Published) => JSON.stringify([other.type, other.payload]) === text;
    const isCopy = (event: Published) => (
      event.from === member && event.ts >= since && !this.#accepted.has(event.mid) && isSame(event));
    const identify = async () => (await channel.publish(type, payload, { key, about, progress: { author: 0 } })).mid;
    let [isFound, isLate] = [false, false];
    const end = channel.on("*", (_, event) => {
      if (!isRecent()) end();
      // The member may be sending the same again.
      else if (isCopy(event) && !(isLate && this.all().some(([other]) => isSame(other)))) {
        end();
        isFound = true;
        if (isLate) identify().then((mid) => channel.delete(mid)).catch(() => {});
      }
    });
    const { messages, more } = await channel.history({ limit: SEARCHED }).finally(() => {
      isLate = true;
    });
    if (memberOf(channel) !== member) throw new Error("another member has signed in");
    isFound ||= messages.some(isCopy);
    if (isFound ? !isRecent() : more && messages[0]!.ts >= since) throw new Error("too old");
    if (!isFound) return undefined;
    end();
    return identify();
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
    this.#progress.delete(key);
    if (this.#attempts.delete(key)) this.#save();
  }

  /** Keeps the attempts as failed ones, which only their author gets back. Those of the next member go on. */
  #putAside(): void {
    for (const [key, [item, reply, failure = CLOSED]] of this.#attempts) {
      if ((this.#progress.get(key)?.author ?? 0) >= this.#channel.client.kept) {
        this.#attempts.set(key, [{ ...item, from: "", info: undefined }, reply]);
        continue;
      }
      if (!this.#isHeld(key) && !this.#isAuthorUnknown) this.#waiting.push({ item, failure });
      this.#attempts.delete(key);
      this.#progress.delete(key);
    }
    this.#write([]);
  }

  /** Whether a message was written after `connect`, and it is not known yet by whom. */
  #isHeld(key: string): boolean {
    return (this.#progress.get(key)?.author ?? 0) > this.#channel.client.known;
  }

  /** The member whose messages these are, also if no gateway can be reached, or "". */
  get #owner(): string {
    const { subject, fixed } = this.#channel.client;
    return memberOf(this.#channel) || `${subject ?? fixed ?? ""}`;
  }

  /** Stores the attempts. Those with an unknown author come back as failed: they may be of the next member. */
  #save(): void {
    this.#load();
    if (!this.#owner) return;
    this.#write([...this.#attempts.values()].map(([item, , failure]) => (
      { item, failure: failure ?? (this.#isHeld(item.key) ? RELOADED : undefined) })));
  }

  #write(attempts: Saved[]): void {
    const saved = [...this.#waiting, ...attempts];
    try {
      if (this.#name && saved.length > 0) sessionStorage.setItem(this.#name, JSON.stringify(saved));
      else if (this.#name) sessionStorage.removeItem(this.#name);
    } catch {
      // There is no storage, or it is full.
    }
  }

  /** Reads the member's messages from sessionStorage, once it is known or has changed. */
  #load(): void {
    const member = this.#owner;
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
      const isInDoubt = saved.failure?.name !== "RefusedError";
      this.#progress.set(item.key, { since: item.ts - SKEW_MS, author: 0, isInDoubt });
      if (!saved.failure && this.#channel.state === "joined" && Date.now() - item.ts < RESEND_MS) {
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
