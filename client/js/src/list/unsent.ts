// The queue of a channel's own messages that no gateway has accepted yet. They outlive a message list, and in
// browsers a reload.
//
// The connection gives up on a request after 100 seconds, because gateways then no longer recognize a
// repetition. A plain message goes there at once, and fails then. An ordered one waits here until the channel
// is joined and the earlier ones have an answer, so at most one in each room or thread can be in doubt.

import type { StarlingError } from "../base/errors.js";
import { randomId } from "../base/platform.js";
import { shared } from "../base/shared.js";
import type { Published } from "../base/types.js";
import type { Channel } from "../channel/channel.js";
import { type Author, KNOWN_MEMBER, type Standing } from "../connection/identity.js";
import { identityOf } from "../connection/released.js";
import { borrow, isStopped } from "../hooks/hold.js";
import { findWithdrawn, hasSameContent, isOld, mayBe, memberOf, search, SKEW_MS } from "./doubt.js";
import {
  askTabs,
  CLOSED,
  doubtWithoutNotes,
  type Entry,
  errorOf,
  fromSaved,
  mark,
  published,
  tellTabs,
  TIMEOUT,
  TOO_LATE,
  toSaved,
  UNPREPARED,
} from "./entry.js";
import { type Item, type Prepare, remember } from "./item.js";
import { RELOADED, Shelf } from "./saved.js";
import { sweepNotes } from "./tabs.js";

// The last repetition of an ordered message ends this long after its first attempt.
const LAST_MS = 110_000;

/** What lists and the outbox see of a message. Its fields change. */
export type Message = Readonly<Pick<Entry, "item" | "ordered" | "copy">>;

/** A gateway has accepted a message, which is now item. isFound: the reply was lost, but the channel has its event. */
export type Sent = { kind: "sent"; message: Message; item: Item; isFound: boolean };

/** What has happened to a message. Without a kind, any of them may have changed. */
export type News = { kind?: undefined } | { kind: "written" | "publishing"; message: Message } | Sent;

/** Returns what the queues of a client share. */
export const queuesOf = (client: Channel["client"]) =>
  shared(client, "queues.2", () => ({
    all: new Map<string, Unsent>(),
    listeners: new Set<(channel: string, news: News) => void>(),
    /** The outbox's `beforeSend`. */
    review: undefined as ((channel: string, item: Item) => Prepare | undefined) | undefined,
    /** When expired notes were last removed. */
    sweptAt: 0,
  }));

export class Unsent {
  #channel: Channel;
  /** In the order in which they were written. */
  #entries = new Set<Entry>();
  #shelf: Shelf;
  /** The keys under which lists show the latest accepted messages, by mid. */
  #accepted = new Map<string | undefined, string>();
  /** Exists while ordered messages are due, and the queue keeps the channel joined. */
  #release: (() => void) | undefined;
  #isAdvanceDue = false;

  static of(channel: Channel): Unsent {
    return shared(channel, "unsent.2", () => new Unsent(channel));
  }

  constructor(channel: Channel) {
    this.#channel = channel;
    this.#shelf = new Shelf(channel.name);
    queuesOf(channel.client).all.set(channel.name, this);
    channel.on("starling:reset", (isConnecting: boolean) => this.#reset(isConnecting));
    // The client may have learned who has written them.
    channel.on("starling:status", () => (this.#entries.size > 0 || !this.#shelf.isEmpty) && this.#changed());
    channel.onState(() => this.advanceSoon());
    channel.on("*", (_, event) => this.#received(event));
    channel.on("starling:repeated", (event) => this.#received(event));
  }

  get messages(): Message[] {
    return [...this.#entries];
  }

  /** Returns the key of the own message that has turned into an event. */
  keyOf(mid: string | undefined): string | undefined {
    return [...this.#entries].find(({ copy }) => copy === mid)?.item.key ?? this.#accepted.get(mid);
  }

  /** Adds a message. By default, its author is whoever is signed in now. For about, see `Saved`. */
  add(item: Item, { author, ...options }: Pick<Entry, "ordered" | "about" | "prepare"> & { author?: Author }): void {
    const entry: Entry = { item, ...options, progress: { author } };
    this.#entries.add(entry);
    if (entry.ordered) this.#tell({ kind: "written", message: entry });
    this.#begin(entry);
  }

  /** Sends a failed message again, in its old place. */
  retry(key: string, prepare?: Prepare): void {
    const entry = this.#find(key);
    if (!entry?.item.error || this.#dropIfFinished(entry)) return;
    // The user takes the risk of a second copy.
    if (!entry.isDue && isOld(entry.tried)) entry.tried = undefined;
    entry.prepare = prepare ?? entry.prepare;
    entry.isReviewed = false;
    entry.isCleared = true;
    this.#begin(entry);
  }

  /** Forgets a message that has failed, or is waiting for its payload. */
  discard(key: string): void {
    const entry = this.#find(key);
    if (!entry?.item.error && !entry?.prepare) return;
    // Another tab may still be uploading for a message that has failed here.
    if (entry.isDue) tellTabs(entry, {});
    this.#delete(entry);
  }

  /**
   * Cancels and forgets a message. Resolves to its mid if a gateway has accepted it, and rejects if that
   * remains unknown.
   */
  async withdraw(key: string): Promise<string | undefined> {
    const entry = this.#find(key);
    if (!entry) return undefined;
    const finished = askTabs(entry);
    const { item, reply, progress, tried, copy } = entry;
    const doubt = { member: memberOf(this.#channel), since: tried?.since ?? item.ts - SKEW_MS };
    progress.cancel?.();
    this.#delete(entry);
    if (finished) return finished.mid;
    tellTabs(entry, {});
    const accepted = await reply?.catch(() => undefined);
    if (accepted || !progress.isInDoubt) return accepted?.mid;
    if (copy) return copy;
    const isResent = () => [...this.#entries].some((other) => hasSameContent(item, other.item));
    try {
      return await findWithdrawn(this.#channel, { ...item, ts: tried?.at ?? item.ts }, doubt, this.#accepted, isResent);
    } catch (cause) {
      throw errorOf(TOO_LATE, cause);
    }
  }

  /** Notes that the gateways have lost an event, which may have been that of a message. */
  lost(mid: string | undefined): void {
    for (const entry of this.#entries) if (entry.copy === mid) entry.copy = undefined;
  }

  /** Takes over the member's plain messages from before a reload or a sign-out, if the join is answered. */
  adopt(): void {
    const { state } = this.#channel;
    if (this.#openShelf() && memberOf(this.#channel) && (state === "joined" || state === "refused")) {
      for (const saved of this.#shelf.take({ ordered: false })) {
        if (state === "refused") saved.failure ??= RELOADED;
        if (!this.#find(saved.item.key)) this.#entries.add(fromSaved(saved, this.#shelf.member));
      }
    }
    this.#changed();
  }

  /** Takes over the member's ordered messages from before a reload. */
  resume(): void {
    if (this.#openShelf()) this.#shelf.claim();
    this.#changed();
  }

  /** Catches up with what the pages that the tab has shown in the meantime have sent. */
  reread(): void {
    const stored = this.#shelf.read();
    for (const entry of stored ? this.#entries : []) {
      const saved = stored?.find(({ item }) => item.key === entry.item.key);
      entry.tried = saved?.tried ?? entry.tried;
      if (saved || !entry.ordered) continue;
      entry.progress.cancel?.();
      this.#entries.delete(entry);
    }
    this.resume();
    // Those of later pages were put first, which is only right after a reload.
    const rank = ({ item }: Entry) => stored?.findIndex((saved) => saved.item.key === item.key) ?? 0;
    this.#entries = new Set([...this.#entries].sort((a, b) => rank(a) - rank(b)));
    this.#changed();
  }

  advanceSoon(): void {
    if (this.#isAdvanceDue) return;
    this.#isAdvanceDue = true;
    void Promise.resolve().then(() => {
      this.#isAdvanceDue = false;
      this.#advance();
    });
  }

  // The way of a message: #begin, perhaps #advance and #prepare, #send, perhaps #search, and #sent or a failure.

  #begin(entry: Entry): void {
    const { client } = this.#channel;
    if (!entry.ordered) {
      void this.#step(entry, "publish");
    } else if (isStopped(client)) {
      entry.progress.author ??= KNOWN_MEMBER;
      mark(entry, client.status.error ?? errorOf(CLOSED));
    } else {
      entry.sender = client.written(entry.progress.author);
      entry.progress.author ??= entry.sender;
      mark(entry);
      if (entry.prepare && !entry.step) void this.#step(entry, "prepare");
    }
    this.#changed();
  }

  /** Takes the next step for each message whose turn it is. */
  #advance(): void {
    const queues = queuesOf(this.#channel.client);
    queues.sweptAt = sweepNotes(queues.sweptAt);
    for (const entry of this.#entries) {
      if (this.#dropIfFinished(entry)) continue;
      // Timers stand still while a device sleeps, so the connection would repeat it too late.
      if (entry.step === "publish" && isOld(entry.tried)) entry.progress.cancel?.();
      if (!entry.ordered && entry.isDue && !entry.step) void this.#step(entry, "publish");
    }
    this.#advanceOrdered([...this.#entries].filter(({ ordered, isDue }) => ordered && isDue));
  }

  #advanceOrdered(due: Entry[]): void {
    const { client, name, state, error } = this.#channel;
    // A member who was removed sees them as failed, so a later invitation must not send them.
    const lost = due.filter(({ sender, step }) => step !== "publish" && (error || this.#is(sender, "doubtful")));
    for (const entry of lost) mark(entry, error ?? errorOf(CLOSED));
    if (lost.length > 0) return this.#changed();
    if (due.length === 0) this.#release?.();
    this.#release = due.length > 0 ? (this.#release ?? borrow(this.#channel)) : undefined;
    /** The room and the threads in which an earlier message is due. */
    const busy = new Set(due.filter(({ step }) => step === "publish").map(({ item }) => item.about));
    for (const entry of due) {
      const isFirst = !busy.has(entry.item.about);
      busy.add(entry.item.about);
      if (state !== "joined") entry.isReviewed = false;
      if (!isFirst || entry.step || state !== "joined" || this.#is(entry.progress.author, "pending")) continue;
      doubtWithoutNotes(entry);
      // One that may have arrived must stay as it is.
      if (!entry.tried && !entry.isReviewed) entry.prepare ??= queuesOf(client).review?.(name, entry.item);
      entry.isReviewed = Boolean(entry.prepare);
      if (entry.prepare) this.#save();
      void this.#step(entry, entry.prepare ? "prepare" : isOld(entry.tried) ? "search" : "publish");
    }
    for (const entry of due) entry.hasWaited ||= entry.step !== "publish";
  }

  async #step(entry: Entry, step: NonNullable<Entry["step"]>): Promise<void> {
    entry.step = step;
    await (step === "prepare" ? this.#prepare(entry) : step === "search" ? this.#search(entry) : this.#send(entry));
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
      mark(entry, errorOf(UNPREPARED, cause));
    }
  }

  async #send(entry: Entry): Promise<void> {
    const { client } = this.#channel;
    const { item, ordered, about, progress, tried } = entry;
    progress.isInDoubt = Boolean(tried);
    entry.tried ??= { at: Date.now(), since: client.answeredAt };
    tellTabs(entry, { tried: entry.tried });
    mark(entry);
    // After a failure, nobody knows whether the message was accepted, so each attempt has the same key.
    entry.reply = this.#channel.publish(item.type, item.payload, {
      except: "none",
      key: item.key,
      about: item.about ?? about,
      aboutIsOptional: !item.about && about !== undefined,
      progress,
      timeoutMs: ordered && tried ? tried.at + LAST_MS - Date.now() : undefined,
    });
    progress.author ??= identityOf(client).author;
    this.#tell({ kind: "publishing", message: entry });
    if (ordered) this.#changed(); // #begin does that for a plain one
    try {
      this.#sent(entry, (await entry.reply).mid, false);
    } catch (error) {
      this.#failed(entry, error as StarlingError);
    }
  }

  #failed(entry: Entry, error: StarlingError): void {
    const { isInDoubt } = entry.progress;
    const mayHaveArrived = isInDoubt || (!entry.ordered && error.name !== "RefusedError");
    if (entry.copy && mayHaveArrived) return this.#sent(entry, entry.copy, true);
    // The event was that of the same text from another device, and lists show it with this key.
    if (entry.copy) entry.item = { ...entry.item, key: randomId() };
    if (!isInDoubt) entry.tried = entry.copy = undefined;
    if (!entry.ordered) mark(entry, error.code === "dropped" ? errorOf(TIMEOUT, error) : error);
    else if (!this.#isTemporary(error)) mark(entry, error);
    else if (entry.tried) mark(entry, errorOf(TIMEOUT, error), true);
  }

  async #search(entry: Entry): Promise<void> {
    const { tried } = entry;
    let mid: string | undefined;
    try {
      mid = await search(this.#channel, published(entry), tried!, this.#accepted);
    } catch (error) {
      if (this.#isTemporary(error as StarlingError)) return;
    }
    mid ??= entry.copy;
    if (mid) this.#sent(entry, mid, true);
    else if (entry.tried !== tried)
      return; // Another tab has made an attempt meanwhile.
    else if (mid === "") entry.tried = undefined;
    else mark(entry, errorOf(TIMEOUT));
  }

  #isTemporary({ code, name }: StarlingError): boolean {
    return isStopped(this.#channel.client) || (name !== "RefusedError" && /^(timeout|dropped|not_joined)$/.test(code));
  }

  #sent(entry: Entry, mid: string, isFound: boolean): void {
    const { item, copy } = entry;
    // If the copy was another message, that has the key now.
    remember(this.#accepted, mid, (copy ?? mid) === mid ? item.key : mid);
    if (!this.#entries.delete(entry)) return;
    tellTabs(entry, { mid });
    const sent = { ...item, mid, ts: Date.now(), status: "sent", error: undefined } as const;
    this.#tell({ kind: "sent", message: entry, item: sent, isFound });
  }

  /** Looks for the message that an event belongs to. Events have no key, so it goes by their content. */
  #received(event: Published): void {
    const entry = [...this.#entries].find((one) => {
      const { tried, isDue, ordered, copy, item, about } = one;
      if (!tried || copy || event.signal) return false;
      // An ordered one can be in doubt for long, while the member writes the same elsewhere.
      if (ordered && (!isDue || event.ts < (tried.since ?? tried.at))) return false;
      // Old gateways drop the field.
      const whole = { ...event, about: event.about ?? about };
      return mayBe(this.#channel, published(one), whole, this.#accepted) && hasSameContent(item, event);
    });
    if (!entry || this.keyOf(event.mid)) return;
    entry.copy = event.mid;
    if (!entry.item.error || entry.step) return;
    this.#sent(entry, event.mid!, true);
    this.#changed();
  }

  /** Forgets a message that another tab has sent or taken back, and reports that. */
  #dropIfFinished(entry: Entry): boolean {
    const { item } = entry;
    const note = askTabs(entry);
    if (entry.item !== item) this.#changed();
    if (!note) return false;
    if (note.mid) remember(this.#accepted, note.mid, note.mid);
    entry.progress.cancel?.();
    this.#delete(entry);
    return true;
  }

  #find(key: string): Entry | undefined {
    return [...this.#entries].find(({ item }) => item.key === key);
  }

  #delete(entry: Entry): void {
    this.#entries.delete(entry);
    this.#changed();
  }

  #tell(news: News): void {
    for (const listener of queuesOf(this.#channel.client).listeners) listener(this.#channel.name, news);
  }

  #changed(): void {
    this.#save();
    this.advanceSoon();
    this.#tell({});
  }

  // Whose messages these are.

  #is(author: Author | undefined, standing: Standing): boolean {
    return author !== undefined && identityOf(this.#channel.client).standingOf(author) === standing;
  }

  /** Reports whether the member is known. */
  #openShelf(): boolean {
    const { member } = identityOf(this.#channel.client);
    if (member) this.#shelf.open(member);
    return member !== "";
  }

  /** Once the member is known, this takes back their ordered messages, and stores all. */
  #save(): void {
    if (!this.#openShelf()) return;
    const [{ member }, { client, state }] = [this.#shelf, this.#channel];
    const back = this.#shelf.take({ ordered: true }).map((saved) => fromSaved(saved, member));
    if (back.length > 0) this.#entries = new Set([...back, ...this.#entries]);
    const busy = new Set<string | undefined>();
    const all = [...this.#entries].map((entry) => {
      const isPending = this.#is(entry.progress.author, "pending");
      if (entry.ordered && !entry.item.from) entry.item = { ...entry.item, from: member };
      if (!isPending && entry.progress.author !== undefined) entry.member ??= member;
      // It may be of the next member, so a later page must not send it.
      const saved = toSaved(entry, isPending ? RELOADED : undefined);
      // Its turn comes after this task, and leaves no note. A window that opens until then must take it as tried.
      if (saved.isDue && !entry.hasWaited && state === "joined" && !busy.has(entry.item.about)) {
        saved.tried ??= { at: entry.item.ts, since: client.answeredAt };
      }
      if (entry.ordered && entry.isDue) busy.add(entry.item.about);
      return saved;
    });
    this.#shelf.save(all);
  }

  /**
   * Keeps the previous member's plain messages as failed ones, which only that member gets back. Ordered ones
   * vanish, unless the client had only given up. Those of the next member go on.
   */
  #reset(isConnecting: boolean): void {
    const next = [...this.#entries].filter(({ progress }) => this.#is(progress.author, "pending"));
    const left = [...this.#entries].filter(({ member }) => member === this.#shelf.member);
    for (const entry of next) entry.item = { ...entry.item, from: "", info: undefined };
    this.#entries = new Set(next);
    this.#shelf.putAside(
      left.map((entry) => toSaved(entry, entry.ordered ? undefined : CLOSED)),
      { keepsOrdered: isConnecting && this.#channel.client.status.phase === "failed" },
    );
    this.advanceSoon();
    this.#tell({});
  }
}
