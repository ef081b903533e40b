// The queue of a channel's own messages, which are repeated until they are confirmed. They outlive a message list,
// and their page: see saved.ts.
//
// The connection gives up on a request after 100 seconds. A plain message goes there at once, and fails then. An
// ordered one waits here until the channel is joined and the earlier ones have an answer, and then starts anew.

import type { StarlingError } from "../base/errors.js";
import { shared } from "../base/shared.js";
import type { HistoryOptions, Page, Published } from "../base/types.js";
import type { Channel } from "../channel/channel.js";
import { type Author, KNOWN_MEMBER, type Standing } from "../connection/identity.js";
import { borrow, isStopped } from "../hooks/hold.js";
import {
  CLOSED,
  type Entry,
  errorOf,
  isOld,
  mark,
  publish,
  RELOADED,
  type Saved,
  TIMEOUT,
  toSaved,
  UNPREPARED,
} from "./entry.js";
import { type Item, memberOf, type Prepare, remember } from "./item.js";
import { Repeater } from "./partial.js";
import { BEAT_MS, isEarlier, isLeft, onOtherPages, Shelf, tabId } from "./saved.js";
import { eventsIn, Withdrawn } from "./withdrawn.js";

/** An older message may no longer be what its author wants to say, so it waits for a `retry`. */
const DUE_MS = 24 * 60 * 60_000;

/** What lists and the outbox see of a message. Its fields change. */
export type Message = Readonly<Pick<Entry, "item" | "ordered" | "copy">>;

/** A gateway has accepted a message, which is now item. isFound: only its event can tell its place. */
export type Sent = { kind: "sent"; message: Message; item: Item; isFound: boolean };

/** What has happened to a message. Without a kind, any of them may have changed. */
export type News = { kind?: undefined } | { kind: "written" | "publishing"; message: Message } | Sent;

/** Returns what the queues of a client share. */
export const queuesOf = (client: Channel["client"]) =>
  shared(client, "queues", () => {
    const queues = {
      all: new Map<string, Unsent>(),
      listeners: new Set<(channel: string, news: News) => void>(),
      /** The outbox's `beforeSend`. */
      review: undefined as ((channel: string, item: Item) => Prepare | undefined) | undefined,
      /** Finds the channels with stored messages. Only a client with an outbox takes over ordered ones. */
      resume: undefined as (() => void) | undefined,
    };
    onOtherPages((isOwnTurn) => {
      for (const queue of queues.all.values()) if (isOwnTurn || !queue.isEmpty) queue.advanceSoon();
      if (isOwnTurn) queues.resume?.();
    });
    return queues;
  });

export class Unsent {
  #channel: Channel;
  /** In the order in which they were written. Those with a mid are sent, but the database may not have them. */
  #entries = new Set<Entry>();
  #shelf: Shelf;
  /** The keys under which lists show the latest accepted messages, by mid. */
  #accepted = new Map<string | undefined, string>();
  /** Exists while ordered messages are due, and the queue keeps the channel joined. */
  #release: (() => void) | undefined;
  #advancing: "no" | "now" | "again" = "no";
  #beat: ReturnType<typeof setTimeout> | undefined;
  /** Whether a list shows the plain messages of other pages. */
  #hasList = false;
  #repeater: Repeater;
  #withdrawn: Withdrawn;

  static of(channel: Channel): Unsent {
    return shared(channel, "unsent", () => new Unsent(channel));
  }

  constructor(channel: Channel) {
    const entries = this.#entries;
    this.#channel = channel;
    this.#shelf = new Shelf(channel, {
      entries,
      toSaved: (entry) => toSaved(entry, entry.isProven ? undefined : RELOADED),
      isBusy: ({ step, isProven }) => Boolean(step) || !isProven,
      wants: (saved) => this.#wants(saved),
      merged: () => this.#changed(),
    });
    this.#repeater = new Repeater(channel, {
      entries,
      found: (entry, mid, partial) => this.#sent(entry, mid, { isFound: true, partial }),
      changed: () => this.#changed(),
    });
    this.#withdrawn = new Withdrawn(channel);
    queuesOf(channel.client).all.set(channel.name, this);
    channel.on("starling:reset", (isConnecting: boolean) => this.#reset(isConnecting));
    // The client may have learned who has written them.
    channel.on("starling:status", () => this.isEmpty || this.#changed());
    channel.onState(() => this.advanceSoon());
    channel.on("*", (_, event) => this.#received(event));
    channel.on("starling:repeated", (event) => this.#received(event));
  }

  get isEmpty(): boolean {
    return this.#entries.size === 0;
  }

  get messages(): Message[] {
    return [...this.#entries].filter(({ item }) => !item.mid);
  }

  /** Returns the key of the own message that has turned into an event. */
  keyOf(mid: string | undefined): string | undefined {
    return this.#accepted.get(mid) ?? [...this.#entries].find(({ copy }) => copy === mid)?.item.key;
  }

  /** Adds a message. By default, its author is whoever is signed in now. For about, see `Saved`. */
  add(item: Item, { author, ...options }: Pick<Entry, "ordered" | "about" | "prepare"> & { author?: Author }): void {
    const entry: Entry = { item, ...options, tab: tabId(), by: this.#shelf.id, progress: { author } };
    this.#entries.add(entry);
    if (entry.ordered) this.#tell({ kind: "written", message: entry });
    this.#begin(entry);
  }

  /** Sends a failed message again, in its old place. */
  retry(key: string, prepare?: Prepare): void {
    const entry = this.#find(key);
    if (!entry?.item.error) return;
    // The user takes the risk of a second copy, unless a gateway can rule that out.
    if (entry.tried?.isTooLate) entry.tried = undefined;
    entry.isForced = !entry.isDue && isOld(entry.tried);
    entry.prepare = prepare ?? entry.prepare;
    entry.isReviewed = false;
    entry.retriedAt = Date.now();
    this.#begin(entry);
  }

  /** Forgets a message that has failed, or is waiting for its payload. */
  discard(key: string): void {
    const entry = this.#find(key);
    if (entry?.item.error || entry?.prepare) this.#delete(entry);
  }

  /**
   * Cancels and forgets a message. Resolves to its mid if a gateway has accepted it, and rejects if that
   * remains unknown.
   */
  async withdraw(key: string): Promise<string | undefined> {
    const entry = this.#find(key);
    if (!entry) return undefined;
    const { item, reply, progress, tried, copy } = entry;
    const [member, isTouched] = [memberOf(this.#channel), this.#shelf.hasChanged(entry)];
    progress.cancel?.();
    this.#delete(entry);
    const accepted = item.mid ? item : await reply?.catch(() => undefined);
    if (accepted || !(progress.isInDoubt || (await isTouched))) return accepted?.mid;
    return copy ?? this.#withdrawn.find(key, member, tried?.since);
  }

  /** Loads a page of the history. Its keys show which of the unconfirmed messages have arrived. */
  async loadPage(options: HistoryOptions): Promise<Page> {
    const page = await this.#channel.history(options);
    for (const event of eventsIn(page)) this.#received(event);
    return page;
  }

  /** Notes that the gateways have lost an event, which may have been that of a message. */
  lost(mid: string | undefined): void {
    for (const entry of this.#entries) if (entry.copy === mid) entry.copy = undefined;
    const entry = [...this.#entries].find(({ item }) => item.mid === mid);
    if (!entry) return;
    entry.item = { ...entry.item, mid: undefined };
    mark(entry);
    this.advanceSoon();
  }

  /** Takes over the member's plain messages from other pages, whenever the join is answered. */
  adopt(): void {
    this.#hasList = true;
    this.#changed();
  }

  advanceSoon(): void {
    const isIdle = this.#advancing === "no";
    this.#advancing = "again";
    if (isIdle) void this.#keepAdvancing();
  }

  // The way of a message: #begin, perhaps #advance and #prepare, #send, and #sent or #failed.

  #begin(entry: Entry): void {
    const { client } = this.#channel;
    if (!entry.ordered) {
      // Another page may have sent one that is stored.
      if (this.#shelf.has(entry)) mark(entry);
      else void this.#step(entry, "publish");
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

  async #keepAdvancing(): Promise<void> {
    await Promise.resolve();
    while (this.#advancing === "again") {
      this.#advancing = "now";
      await this.#advance();
    }
    this.#advancing = "no";
    clearTimeout(this.#beat);
    const isBusy =
      this.#shelf.isShared || [...this.#entries].some((one) => this.#shelf.has(one) && (one.step || !one.isProven));
    if (isBusy) this.#beat = setTimeout(() => this.advanceSoon(), BEAT_MS);
  }

  /** Takes the next step for each message whose turn it is. Other pages learn of it first. */
  async #advance(): Promise<void> {
    this.#identify();
    await this.#shelf.sync();
    const turns = isLeft() ? [] : this.#turns();
    if (turns.length === 0) return;
    for (const entry of turns) entry.step = entry.prepare ? "prepare" : "publish";
    await this.#shelf.sync();
    for (const entry of turns) {
      if (this.#entries.has(entry) && !this.#shelf.isHeld(entry)) void this.#step(entry, entry.step!);
      else entry.step = undefined;
    }
  }

  #turns(): Entry[] {
    const { client, name, state } = this.#channel;
    this.#failHopeless();
    const all = [...this.#entries].filter(({ isDue }) => isDue);
    if (all.some(({ item }) => item.mid)) this.#repeater.plan();
    const isNeeded = all.some(({ ordered }) => ordered);
    if (!isNeeded) this.#release?.();
    this.#release = isNeeded ? (this.#release ?? borrow(this.#channel)) : undefined;
    const due = all.filter(({ item }) => !item.mid);
    /** The room and the threads in which an earlier message is due. */
    const busy = new Set(
      due.filter(({ ordered, step }) => ordered && step === "publish").map(({ item }) => item.about),
    );
    return due.filter((entry) => {
      const isFree = !entry.step && !this.#shelf.isHeld(entry);
      if (!entry.ordered) return isFree;
      const isFirst = !busy.has(entry.item.about);
      busy.add(entry.item.about);
      if (state !== "joined") entry.isReviewed = false;
      if (!isFirst || !isFree || state !== "joined" || this.#is(entry.progress.author, "pending")) return false;
      // One that may have arrived must stay as it is.
      if (!entry.tried && !entry.isReviewed) entry.prepare ??= queuesOf(client).review?.(name, entry.item);
      entry.isReviewed = Boolean(entry.prepare);
      return true;
    });
  }

  /** A member who was removed sees their messages as failed, so a later invitation must not send them. */
  #failHopeless(): void {
    const { error } = this.#channel;
    for (const entry of this.#entries) {
      const { item, ordered, isDue, step, sender, retriedAt = item.ts } = entry;
      if (!ordered || !isDue || step === "publish") continue;
      const isStale = !item.mid && Date.now() - retriedAt >= DUE_MS;
      if (!error && !isStale && !this.#is(sender, "doubtful")) continue;
      if (item.mid) this.#entries.delete(entry);
      else mark(entry, error ?? errorOf(isStale ? TIMEOUT : CLOSED));
      this.#changed();
    }
  }

  async #step(entry: Entry, step: NonNullable<Entry["step"]>): Promise<void> {
    entry.step = step;
    await (step === "prepare" ? this.#prepare(entry) : this.#send(entry));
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
    const { progress } = entry;
    const reply = publish(this.#channel, entry);
    entry.tried ??= { at: Date.now(), since: client.answeredAt };
    mark(entry);
    progress.author ??= client.getIdentity().author;
    this.#tell({ kind: "publishing", message: entry });
    this.#changed();
    try {
      const { mid, partial = false } = await reply;
      // It may have been published long ago, and edited or deleted since.
      this.#sent(entry, mid, { isFound: isOld(entry.tried), partial });
    } catch (error) {
      this.#failed(entry, error as StarlingError);
    }
  }

  #failed(entry: Entry, error: StarlingError): void {
    const { copy, tried, isForced } = entry;
    entry.isForced = false;
    if (copy) return this.#sent(entry, copy, { isFound: true, partial: true });
    // A check never sees a message that was published.
    if (!entry.progress.isInDoubt || error.code === "rejected") entry.tried = undefined;
    if (error.code === "too_late") {
      const goesOn = !entry.tried || (isForced && error.name !== "RefusedError");
      entry.tried = goesOn ? undefined : { ...tried!, isTooLate: true };
      mark(entry, goesOn ? undefined : errorOf(TIMEOUT, error));
    } else if (!entry.ordered) mark(entry, error.code === "dropped" ? errorOf(TIMEOUT, error) : error);
    else if (!this.#isTemporary(error)) mark(entry, error);
    else if (entry.tried) mark(entry, errorOf(TIMEOUT, error), true);
  }

  #isTemporary({ code, name }: StarlingError): boolean {
    return isStopped(this.#channel.client) || (name !== "RefusedError" && /^(timeout|dropped|not_joined)$/.test(code));
  }

  #sent(entry: Entry, mid: string, { isFound, partial }: { isFound: boolean; partial: boolean }): void {
    const { item, copy, tried } = entry;
    // If the event was that of another attempt, that has the key now.
    remember(this.#accepted, mid, (copy ?? mid) === mid ? item.key : mid);
    if (!this.#entries.has(entry)) return;
    mark(entry);
    const sent = { ...entry.item, mid, ts: Date.now(), status: "sent" } as const;
    if (partial && this.#channel.isKept) Object.assign(entry, { item: sent, tried: { ...tried, wasPartial: true } });
    else this.#entries.delete(entry);
    this.#tell({ kind: "sent", message: entry, item: sent, isFound });
  }

  /** An event has arrived, or is in a page. If it is the member's own, it has its key. */
  #received(event: Published): void {
    const { key, mid, payload, rev, deleted } = event;
    this.#withdrawn.received(event);
    const entry = key === undefined ? undefined : this.#find(key);
    if (entry?.item.mid) {
      // It may have changed during a gap, or gateways have lost the first attempt.
      entry.item = { ...entry.item, mid, ...(rev ? { payload } : {}) } as Item;
      if (deleted) this.#entries.delete(entry);
      this.advanceSoon();
    }
    if (!entry || entry.item.mid || entry.copy) return;
    entry.copy = mid;
    if (!entry.item.error || entry.step) return;
    entry.tried ??= { at: entry.item.ts };
    this.#sent(entry, mid!, { isFound: true, partial: true });
    this.#changed();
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
    this.#identify();
    this.advanceSoon();
    this.#tell({});
  }

  // Whose messages these are.

  #is(author: Author | undefined, standing: Standing): boolean {
    return author !== undefined && this.#channel.client.getIdentity().standingOf(author) === standing;
  }

  /** Once the member is known, the messages that no open question is about are theirs. */
  #identify(): void {
    const { member } = this.#channel.client.getIdentity();
    if (!member) return;
    this.#shelf.open(member);
    for (const entry of this.#entries) {
      if (entry.ordered && !entry.item.from) entry.item = { ...entry.item, from: member };
      entry.isProven ||= entry.progress.author !== undefined && !this.#is(entry.progress.author, "pending");
    }
  }

  #wants(saved: Saved): boolean {
    const { client, state } = this.#channel;
    if (client.status.phase === "closed") return false;
    if (saved.ordered) return queuesOf(client).resume !== undefined;
    if (state === "refused") saved.failure ??= RELOADED;
    return this.#hasList && memberOf(this.#channel) !== "" && (state === "joined" || state === "refused");
  }

  /**
   * Leaves the previous member's messages on the device, the plain ones as failed. `close` erases the ordered ones
   * of this client, and of the tab's earlier pages. Those of the next member go on.
   */
  #reset(isConnecting: boolean): void {
    const isAbsent = isConnecting && this.#channel.client.getIdentity().state === "nobody";
    const kept = new Map<Entry, Saved>();
    for (const entry of this.#entries) {
      const { ordered, isProven, tab, by, progress } = entry;
      if (this.#is(progress.author, "pending")) {
        entry.item = { ...entry.item, from: "", info: undefined };
        continue;
      }
      this.#entries.delete(entry);
      const isOwn = tab === tabId();
      const isErased = ordered && isOwn && !isConnecting && (by === this.#shelf.id || isEarlier(entry));
      if ((!isProven && !isAbsent) || isErased) continue;
      kept.set(entry, toSaved(entry, (ordered || !isOwn) && isProven ? undefined : CLOSED));
    }
    this.#shelf.close(kept);
    this.advanceSoon();
    this.#tell({});
  }
}
