// The queue of a channel's own messages that no gateway has accepted yet. They outlive a message list, and in
// browsers a reload. The lists of all bundles share one object, so its methods have no underscore, which
// would be minified.
//
// The connection gives up on a request after 100 seconds, because gateways then no longer recognize a
// repetition. A plain message goes there at once, and fails then. An ordered one waits here until the channel
// is joined and the earlier ones have an answer, so at most one in each room or thread can be in doubt.

import type { Channel } from "../channel/channel.js";
import { findWithdrawn, hasSameContent, mayBe, memberOf, RESEND_MS, search, SKEW_MS } from "./doubt.js";
import type { StarlingError } from "../base/errors.js";
import { borrow, isStopped } from "../hooks/hold.js";
import { type Item, NONE, remember, type Prepare } from "./item.js";
import { randomId } from "../base/platform.js";
import { claim, type Failure, nameOf, read, RELOADED, type Saved, write } from "./saved.js";
import { shared } from "../base/shared.js";
import type { Progress, Published } from "../base/types.js";

export { memberOf };

// The last repetition of an ordered message ends this long after its first attempt.
const LAST_MS = 110_000;
const TOO_LATE = { name: "StarlingError", code: "too_late", message: "the message may have been published" };
const TIMEOUT = { name: "TimeoutError", code: "timeout", message: "no gateway has answered" };
const CLOSED = { name: "ClosedError", code: "closed", message: "not accepted before the client was closed" };
const UNPREPARED = { name: "StarlingError", code: "unprepared", message: "prepare has not returned the payload" };

/** The outcome of an attempt to publish. */
export type Reply = Promise<{ mid: string }>;

/** What is known about all attempts to publish a message. */
interface Trail extends Progress {
  /** No gateway has accepted it before this time. */
  since: number;
}

/** Only an ordered message has more than a reply and a trail. Its item shows its failure. */
interface Entry extends Saved {
  reply?: Reply;
  trail: Trail;
  /** The client's `asked` when it was written or retried in this page. */
  asked?: number;
  /** It stays until it has returned the payload. */
  prepare?: Prepare;
  /** Whether the outbox's `beforeSend` has seen it for the coming attempt. */
  isReviewed?: boolean;
  /** What the message is waiting for, apart from its turn. */
  step?: "prepare" | "publish" | "search";
  /** The mid of an event that is probably this message, and has arrived before the reply. */
  copy?: string;
}

/** What has happened to an ordered message. Without a kind, any of them may have changed. */
export type News =
  | { kind?: undefined }
  | { kind: "written" | "publishing"; item: Item }
  /** isFound: the reply was lost, and the message is among the channel's earlier events. */
  | { kind: "sent"; item: Item; copy: string | undefined; isFound: boolean };

type Client = Channel["client"];

/** Returns the queues of a client by channel, and the functions that get their news. */
export const queuesOf = (client: Client) => shared(client, "queues", () => ({
  all: new Map<string, Unsent>(), listeners: new Set<(channel: string, news: News) => void>(),
  review: undefined as ((channel: string, item: Item) => Prepare | undefined) | undefined,
}));

/** Returns the member whose messages a client has, also if no gateway can be reached, or "". */
export const ownerOf = ({ member, status, subject, fixed }: Client): string => (
  (member ?? status.memberId) || `${subject ?? fixed ?? ""}`);

const errorOf = (failure: Failure, cause?: unknown) => Object.assign(new Error(), failure, cause && { cause });
const plainOf = ({ name, code, message, request }: Failure): Failure => ({ name, code, message, request });

export class Unsent {
  #channel: Channel;
  /** By key, in the order in which they were written. */
  #entries = new Map<string, Entry>();
  /** The name in sessionStorage, once the member is known. */
  #name: string | undefined;
  /** Whether the client has connected anew since then, and has not learned for whom. */
  #isAuthorUnknown = false;
  /** The messages from before a reload or a reset, until their author is back. Plain ones also wait for the join. */
  #aside: Saved[] = [];
  /** The keys of the latest accepted messages, by mid. */
  #accepted = new Map<string | undefined, string>();
  /** Exists while ordered messages are due, and the queue keeps the channel joined. */
  #release: (() => void) | undefined;

  static of(channel: Channel): Unsent {
    return shared(channel, "unsent", () => new Unsent(channel));
  }

  constructor(channel: Channel) {
    this.#channel = channel;
    queuesOf(channel.client).all.set(channel.name, this);
    channel.on("starling:reset", (isConnecting: boolean) => {
      this.#putAside(isConnecting && channel.client.status.phase === "failed");
      this.#isAuthorUnknown ||= isConnecting;
    });
    // The client may have learned who has written them.
    channel.on("starling:status", () => this.#entries.size + this.#aside.length > 0 && this.#changed());
    channel.onState(() => this.#advanceSoon());
    channel.on("*", (_, event) => this.#received(event));
  }

  /** The ordered messages. */
  get ordered(): readonly Readonly<Pick<Entry, "item" | "copy">>[] {
    return this.#ordered;
  }

  get #ordered(): Entry[] {
    return [...this.#entries.values()].filter(({ ordered }) => ordered);
  }

  /** Returns the plain messages. Once the join is answered, they include those from before a reload. */
  all(): [Item, Reply][] {
    this.#load();
    if (/joined|refused/.test(this.#channel.state) && memberOf(this.#channel)) this.#restore();
    this.#changed();
    return [...this.#entries.values()].flatMap(({ item, reply, ordered }) => (ordered ? [] : [[item, reply!]]));
  }

  has(key: string): boolean {
    return this.#entries.has(key);
  }

  /** Publishes a plain message. For about, see `Saved`. */
  publish(item: Item, about?: string, givenAuthor?: number): Reply {
    const { answeredAt = item.ts - SKEW_MS } = this.#channel.client;
    const trail = { since: answeredAt, author: givenAuthor, ...this.#entries.get(item.key)?.trail };
    const reply = this.#request({ item, about, trail });
    trail.author ??= this.#channel.client.asked;
    this.#entries.set(item.key, { item, reply, trail });
    this.#save();
    // After a reload, there may be no list that shows it.
    reply.then(({ mid }) => {
      remember(this.#accepted, mid, item.key);
      this.delete(item.key);
    }, () => {});
    return reply;
  }

  /** Keeps a plain message that has failed. */
  fail(item: Item, reply: Reply, error: Failure): void {
    const trail = this.#entries.get(item.key)?.trail ?? { since: item.ts - SKEW_MS, author: 0 };
    this.#entries.set(item.key, { item, reply, trail, failure: plainOf(error) });
    this.#save();
  }

  /** Adds an ordered message. */
  enqueue(item: Item, { about, author, prepare }: { about?: string; author?: number; prepare?: Prepare }): void {
    this.#load();
    const entry: Entry = { item, about, prepare, ordered: true, trail: { since: item.ts - SKEW_MS, author } };
    this.#entries.set(item.key, entry);
    this.#tell({ kind: "written", item });
    this.#begin(entry);
  }

  /** Sends an ordered message that has failed again, in its old place. */
  retry(key: string, prepare?: Prepare): void {
    const entry = this.#entries.get(key);
    if (!entry?.ordered || !entry.failure) return;
    // The user takes the risk of a second copy.
    if (!entry.isDue && isOld(entry)) entry.tried = undefined;
    entry.prepare = prepare ?? entry.prepare;
    entry.isReviewed = false;
    this.#begin(entry);
  }

  /** Forgets an ordered message that has failed, or is waiting for its payload. */
  discard(key: string): void {
    const entry = this.#entries.get(key);
    if (entry?.ordered && (entry.failure || entry.prepare)) this.delete(key);
  }

  /** Forgets a message, without cancelling a request. */
  delete(key: string): void {
    if (this.#entries.delete(key)) this.#changed();
  }

  /**
   * Cancels and forgets a message. Resolves to its mid if a gateway has accepted it, and rejects if that
   * remains unknown.
   */
  async withdraw(key: string): Promise<string | undefined> {
    const entry = this.#entries.get(key);
    if (!entry) return undefined;
    const { item, reply, trail, tried, copy } = entry;
    const member = memberOf(this.#channel);
    trail.cancel?.();
    this.delete(key);
    const accepted = await reply?.catch(() => undefined);
    if (accepted || !trail.isInDoubt) return accepted?.mid;
    const isResent = () => [...this.#entries.values()].some((other) => hasSameContent(item, other.item));
    const doubt = { member, since: tried?.since ?? trail.since };
    return copy ?? findWithdrawn(this.#channel, { ...item, ts: tried?.at ?? item.ts }, doubt, this.#accepted, isResent)
      .catch((cause) => Promise.reject(errorOf(TOO_LATE, cause)));
  }

  /** Notes that the gateways have lost an event, which may have been that of an ordered message. */
  lost(mid: string | undefined): void {
    for (const entry of this.#ordered) if (entry.copy === mid) entry.copy = undefined;
  }

  /** Takes over the member's ordered messages from before a reload. */
  resume(): void {
    this.#load();
    if (ownerOf(this.#channel.client)) this.#aside.push(...claim(this.#name!));
    this.#changed();
  }

  /** Catches up with what the pages that the tab has shown in the meantime have sent. */
  reread(): void {
    const stored = this.#name && read(this.#name);
    for (const entry of stored ? this.#ordered : []) {
      const saved = (stored as Saved[]).find(({ item }) => item.key === entry.item.key);
      entry.tried = saved?.tried ?? entry.tried;
      if (saved) continue;
      entry.trail.cancel?.();
      this.#entries.delete(entry.item.key);
    }
    this.resume();
  }

  #request({ item, about, trail }: Entry, timeoutMs?: number): Reply {
    // After a failure, nobody knows whether the message was accepted, so each attempt has the same key.
    return this.#channel.publish(item.type, item.payload, {
      except: "none", key: item.key, about: item.about ?? about, aboutIsOptional: !item.about && about !== undefined,
      progress: trail, timeoutMs,
    });
  }

  // The way of an ordered message: #begin, #prepare, #advance, #send, perhaps #search, and #sent or #mark.

  #begin(entry: Entry): void {
    const { client } = this.#channel;
    if (isStopped(client)) {
      // Nobody knows who is writing.
      entry.trail.author ??= 0;
      this.#mark(entry, client.status.error ?? errorOf(CLOSED));
    } else {
      entry.asked = client.written(entry.trail.author);
      entry.trail.author ??= entry.asked;
      this.#mark(entry, undefined, true);
      if (entry.prepare && !entry.step) void this.#step(entry, "prepare", () => this.#prepare(entry));
    }
    this.#changed();
  }

  /** Sets the state of a message. One that has failed is only due if its answer was lost. */
  #mark(entry: Entry, error: StarlingError | undefined, isDue = false): void {
    entry.item = { ...entry.item, status: error ? "failed" : "sending", error };
    entry.failure = error && plainOf(error);
    entry.isDue = isDue;
  }

  async #step(entry: Entry, step: Entry["step"], run: () => Promise<void>): Promise<void> {
    entry.step = step;
    await run();
    entry.step = undefined;
    this.#changed();
  }

  async #prepare(entry: Entry): Promise<void> {
    try {
      await Promise.resolve(); // The caller of `send` gets the key first.
      const payload: unknown = JSON.parse(JSON.stringify((await entry.prepare!(entry.item)) ?? null));
      entry.item = { ...entry.item, payload } as Item;
      entry.prepare = undefined;
    } catch (cause) {
      this.#mark(entry, errorOf(UNPREPARED, cause));
    }
  }

  #advanceSoon(): void {
    void Promise.resolve().then(() => this.#advance());
  }

  /** Takes the next step for the first due message of each room or thread. */
  #advance(): void {
    const { client, name, state, error } = this.#channel;
    const due = this.#ordered.filter(({ isDue }) => isDue);
    // A member who was removed sees them as failed, so a later invitation must not send them.
    const lost = due.filter(({ asked, step }) => step !== "publish" && (error || asked! < client.doubted));
    for (const entry of lost) this.#mark(entry, error ?? errorOf(CLOSED));
    if (lost.length > 0) return this.#changed();
    if (due.length === 0) this.#release?.();
    this.#release = due.length > 0 ? this.#release ?? borrow(this.#channel) : undefined;
    const busy = new Set(due.filter(({ step }) => step === "publish").map(({ item }) => item.about));
    for (const entry of due) {
      // Timers stand still while a device sleeps, so the connection would repeat it too late.
      if (entry.step === "publish" && isOld(entry)) entry.trail.cancel?.();
      const isFirst = !busy.has(entry.item.about);
      busy.add(entry.item.about);
      if (state !== "joined") entry.isReviewed = false;
      if (!isFirst || entry.step || state !== "joined" || this.#isHeld(entry)) continue;
      // One that may have arrived must stay as it is.
      if (!entry.tried && !entry.isReviewed) entry.prepare ??= queuesOf(client).review?.(name, entry.item);
      entry.isReviewed = Boolean(entry.prepare);
      if (entry.prepare) void this.#step(entry, "prepare", () => this.#prepare(entry));
      else if (isOld(entry)) void this.#step(entry, "search", () => this.#search(entry));
      else void this.#step(entry, "publish", () => this.#send(entry));
    }
    return undefined;
  }

  async #send(entry: Entry): Promise<void> {
    const { client } = this.#channel;
    const { trail, tried } = entry;
    trail.isInDoubt = Boolean(tried);
    entry.tried ??= { at: Date.now(), since: client.answeredAt };
    this.#mark(entry, undefined, true);
    entry.reply = this.#request(entry, tried && tried.at + LAST_MS - Date.now());
    this.#save();
    this.#tell({ kind: "publishing", item: entry.item });
    try {
      this.#sent(entry, (await entry.reply).mid, false);
    } catch (err) {
      const error = err as StarlingError;
      if (entry.copy && trail.isInDoubt) return this.#sent(entry, entry.copy, true);
      // The event was that of the same text from another device, and lists show it with this key.
      if (entry.copy) entry.item = { ...entry.item, key: randomId() };
      if (!trail.isInDoubt) entry.tried = entry.copy = undefined;
      if (!isTemporary(error) && !isStopped(client)) this.#mark(entry, error);
      else if (entry.tried) this.#mark(entry, errorOf(TIMEOUT, error), true);
    }
  }

  async #search(entry: Entry): Promise<void> {
    try {
      const mid = await search(this.#channel, this.#published(entry), entry.tried!, this.#accepted);
      if (mid) return this.#sent(entry, mid, true);
      if (mid === "") return void (entry.tried = undefined);
    } catch (err) {
      if (isTemporary(err as StarlingError) || isStopped(this.#channel.client)) return undefined;
    }
    return entry.copy ? this.#sent(entry, entry.copy, true) : this.#mark(entry, errorOf(TIMEOUT));
  }

  #sent({ item, copy }: Entry, mid: string, isFound: boolean): void {
    remember(this.#accepted, mid, item.key);
    if (!this.#entries.delete(item.key)) return;
    const sent = { ...item, mid, ts: Date.now(), status: "sent", error: undefined } as const;
    this.#tell({ kind: "sent", item: sent, copy, isFound });
  }

  /** Returns a message as gateways have it. */
  #published({ item, about }: Entry): Item {
    return { ...item, about: item.about ?? about };
  }

  #received(event: Published): void {
    const entry = this.#ordered.find((one) => (
      one.isDue && one.tried && !one.copy && !event.signal && event.ts >= (one.tried.since ?? one.tried.at)
      && mayBe(this.#channel, this.#published(one), event, this.#accepted) && hasSameContent(one.item, event)));
    if (!entry) return;
    entry.copy = event.mid;
    if (entry.failure && !entry.step) this.#sent(entry, event.mid!, true);
    this.#changed();
  }

  #tell(news: News): void {
    for (const listener of queuesOf(this.#channel.client).listeners) listener(this.#channel.name, news);
  }

  #changed(): void {
    this.#save();
    this.#advanceSoon();
    this.#tell({});
  }

  // Whose messages these are, and their way through a reload.

  /**
   * Keeps plain messages as failed ones, which only their author gets back. Ordered ones vanish, unless the
   * client had only given up. Those of the next member go on.
   */
  #putAside(mayReturn: boolean): void {
    for (const [key, entry] of this.#entries) {
      if (entry.trail.author! >= this.#channel.client.kept) {
        entry.item = { ...entry.item, from: "", info: undefined };
        continue;
      }
      const saved = this.#saved(entry);
      const isKnown = !this.#isHeld(entry) && !this.#isAuthorUnknown;
      if (isKnown) this.#aside.push(entry.ordered ? saved : { ...saved, failure: saved.failure ?? CLOSED });
      this.#entries.delete(key);
    }
    this.#writeAside(mayReturn);
    this.#advanceSoon();
    this.#tell({});
  }

  #writeAside(withOrdered: boolean): void {
    this.#aside = this.#aside.filter(({ ordered }) => withOrdered || !ordered);
    if (this.#name) write(this.#name, this, this.#aside);
  }

  /** Whether a message was written after `connect`, and it is not known yet by whom. */
  #isHeld({ trail }: Entry): boolean {
    return trail.author! > this.#channel.client.known;
  }

  /** Messages with an unknown author come back as failed, because they may be of the next member. */
  #saved(entry: Entry): Saved {
    const { item, ordered = false, isDue, tried, about } = entry;
    const obstacle = entry.prepare ? UNPREPARED : this.#isHeld(entry) ? RELOADED : undefined;
    const failure = entry.failure ?? obstacle;
    return { item: { ...item, error: undefined }, failure, ordered, isDue: isDue && !obstacle, tried, about };
  }

  #save(): void {
    this.#load();
    const owner = ownerOf(this.#channel.client);
    if (!owner) return;
    const back = this.#aside.filter(({ ordered }) => ordered).map((saved) => this.#revived(saved));
    this.#aside = this.#aside.filter(({ ordered }) => !ordered);
    this.#entries = new Map([...back, ...this.#entries.values()].map((entry) => [entry.item.key, entry]));
    for (const entry of this.#ordered) if (!entry.item.from) entry.item = { ...entry.item, from: owner };
    write(this.#name!, this, [...this.#aside, ...[...this.#entries.values()].map((entry) => this.#saved(entry))]);
  }

  #revived({ item, failure, ...saved }: Saved): Entry {
    const trail = { since: item.ts - SKEW_MS, author: 0, isInDoubt: Boolean(saved.tried) };
    const entry = { ...saved, item: { ...item, related: NONE }, trail };
    this.#mark(entry, failure && errorOf(failure), saved.isDue);
    return entry;
  }

  /** Reads the member's messages from sessionStorage, once it is known or has changed. */
  #load(): void {
    const member = ownerOf(this.#channel.client);
    const name = nameOf(member, this.#channel.name);
    if (member) this.#isAuthorUnknown = false;
    if (!member || name === this.#name) return;
    this.#writeAside(false);
    this.#name = name;
    this.#aside = (read(name) ?? []).filter(({ ordered }) => !ordered).map((saved) => ({ ...saved, ordered: false }));
  }

  #restore(): void {
    // Each step saves the rest.
    for (let at; (at = this.#aside.findIndex(({ ordered }) => !ordered)) >= 0;) {
      const [{ item: stored, failure }] = this.#aside.splice(at, 1) as [Saved];
      const item = { ...stored, related: NONE };
      if (this.#entries.has(item.key)) continue;
      const trail = { since: item.ts - SKEW_MS, author: 0, isInDoubt: failure?.name !== "RefusedError" };
      this.#entries.set(item.key, { item, trail });
      if (!failure && this.#channel.state === "joined" && Date.now() - item.ts < RESEND_MS) {
        void this.publish(item);
        continue;
      }
      const error = errorOf(failure ?? RELOADED);
      const reply = Promise.reject(error);
      reply.catch(() => {});
      this.fail(item, reply, error);
    }
  }
}

/** Whether a message may have been accepted so long ago that gateways would not recognize it. */
const isOld = ({ tried }: Entry) => tried !== undefined && !(Math.abs(Date.now() - tried.at) < RESEND_MS);

const isTemporary = ({ code, name }: StarlingError) => (
  name !== "RefusedError" && /^(timeout|dropped|not_joined)$/.test(code));
