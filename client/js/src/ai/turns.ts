// Follows the turns in a chat's channel.

import type { UIMessage } from "ai";
import type { Passing } from "./feed.js";
import { defaultIdOf, isListOf, isTurn } from "./payload.js";
import { Turn } from "./turn.js";
import type { Channel } from "../channel/channel.js";
import { type Item, MessageList } from "../messages.js";
import { fieldsOf, PASSING } from "../base/pack.js";
import { abandon } from "../channel/pieces.js";
import type { Published } from "../base/types.js";

const LIMIT = 50;
/** How many more turns are loaded in search of the one that has begun an answer. */
const MAX_SEARCHED = 1_000;
/** How many signals are kept for turns that they have overtaken. */
const MAX_EARLY = 20;

interface Listeners<M extends UIMessage> {
  /** The turns, or the channel's state, have changed. */
  changed(): void;
  /** An answer has grown. It can be called very often. */
  grown(): void;
  passed(turn: Turn<M>, chunks: readonly Passing[]): void;
}

/** Only backends can open a message, or publish one without a member. */
const isForged = ({ opened, from }: Item) => opened === false && from !== undefined;

const isRefusal = (error: unknown) => fieldsOf(error).name === "RefusedError";

export class Turns<M extends UIMessage> {
  /** In the channel's order. Deleted ones are undefined. */
  all: (Turn<M> | undefined)[] = [];
  #channel: Channel;
  #limit: number;
  #listeners: Listeners<M>;
  #list: MessageList;
  /** The items of `all`. */
  #items: readonly Item[] = [];
  #ends: (() => void)[];
  #early: { mid: unknown; chunks: Passing[] }[] = [];
  #isFilling = false;
  /** The turns after which this device may have missed others. */
  #beforeGap = new WeakSet<Turn<M>>();
  /** The mids of the openings that have lost against another one with their key. */
  #outdone = new Set<unknown>();

  constructor(channel: Channel, limit = LIMIT, listeners: Listeners<M>) {
    this.#channel = channel;
    this.#limit = limit;
    this.#listeners = listeners;
    // Before the list, which then reports that it is empty.
    const endReset = channel.on("starling:reset", () => { this.#items = []; });
    this.#list = new MessageList(channel, { types: ["turn"], limit });
    this.#ends = [
      endReset,
      this.#list.on("change", () => this.#listChanged()),
      channel.on(PASSING, (_, event) => this.#signalled(event)),
      channel.on("gap", () => {
        for (const turn of this.all) if (turn) this.#beforeGap.add(turn);
      }),
      channel.onState(() => this.#listChanged()),
    ];
  }

  get more(): boolean {
    return this.#list.more;
  }

  get loading(): boolean {
    return this.#list.loading || this.#isFilling || this.#channel.state === "left";
  }

  /** Whether an answer is still being built from a turn that is new, has ended, or was edited. */
  get isBehind(): boolean {
    return this.all.some((turn) => turn?.isBehind);
  }

  get open(): Turn<M>[] {
    return this.all.filter((turn): turn is Turn<M> => Boolean(turn?.isOpen));
  }

  find(request: string | undefined): Turn<M> | undefined {
    return this.all.find((turn) => turn && turn.payload.request === request);
  }

  has(mid: string): boolean {
    return this.#list.items.some((item) => item.mid === mid);
  }

  /** Asks a gateway for the latest turn that is still on its way here. A refusal counts as an answer. */
  async missing(): Promise<{ mid?: string; isAnswered: boolean }> {
    const afterMid = this.#list.items.at(-1)?.mid;
    try {
      const { messages } = await this.#channel.history({ afterMid, limit: this.#limit }).catch((error: unknown) => {
        if (!isRefusal(error)) throw error;
        return this.#channel.history({ limit: 1 }); // the channel no longer has that turn
      });
      const latest = messages.findLast(({ type, about }) => type === "turn" && !about)?.mid;
      return { mid: latest && !this.has(latest) ? latest : undefined, isAnswered: true };
    } catch (error) {
      return { isAnswered: fieldsOf(error).name !== "TimeoutError" };
    }
  }

  /** Whether this device may have missed other turns after one. */
  hasGapAfter(turn: Turn<M>): boolean {
    return this.#beforeGap.has(turn);
  }

  /** Asks a gateway whether the channel no longer has a turn. */
  async isExpired(turn: Turn<M>): Promise<boolean> {
    try {
      await this.#channel.history({ afterMid: turn.mid, limit: 1 });
      return false;
    } catch (error) {
      if (!isRefusal(error)) throw error;
      return fieldsOf(error).code === "not_found";
    }
  }

  loadOlder(): Promise<void> {
    return this.#list.loadOlder();
  }

  close(): void {
    for (const end of this.#ends.splice(0)) end();
    this.#list.close();
    for (const turn of this.all) turn?.close();
  }

  #listChanged(): void {
    const before = new Map(this.all.map((turn) => [turn?.mid, turn]));
    const requests = new Set<string>();
    this.all = [];
    const listed = this.#list.items.filter((each) => !isForged(each) && each.status === "sent");
    const items = (this.#items = [...this.#expired(listed), ...listed]);
    for (const item of items) {
      const { mid = "", rev } = item;
      const payload: unknown = item.payload;
      if (!isTurn<M>(payload)) {
        this.all.push(undefined);
        continue;
      }
      const known = before.get(mid);
      if (this.#isOutdone(item, known, items)) continue;
      // A route that ignores the key opens a second turn if a proxy repeats the request.
      if (payload.replaces && requests.has(payload.request)) continue;
      requests.add(payload.request);
      // After a gap, the end of a turn can be gone, for example if a backup was restored.
      const isReopened = known && !known.isOpen && rev === 0 && payload.state === "open";
      const turn = known && !isReopened ? known : new Turn(mid, payload, () => this.#listeners.grown());
      if (turn !== known || known.payload !== payload) turn.update(payload, rev > 0);
      if (turn === known) before.delete(mid);
      this.all.push(turn);
    }
    for (const turn of before.values()) turn?.close();
    void this.#fill();
    this.#listeners.changed();
    this.#passEarly();
  }

  /**
   * Returns the turns that are older than the whole history. They stay, because the model needs them: without
   * `keep`, a pause or a restart of the gateways would otherwise end the conversation.
   */
  #expired([first]: readonly Item[]): Item[] {
    return this.more ? [] : this.#items.filter(({ ts }) => !first || ts < first.ts).map(abandon);
  }

  /**
   * Gateways that are cut apart can both open a turn, and only one of these gets a writer. The devices of the
   * other gateway get a gap, and then have both. They must show the written one, also after both have its end.
   */
  #isOutdone({ mid, rev, payload }: Item, known: Turn<M> | undefined, items: readonly Item[]): boolean {
    const isUnwritten = known && this.hasGapAfter(known) && rev === 0 && payload.items.length === 0;
    if (!isUnwritten && !this.#outdone.has(mid)) return false;
    const isBetter = (other: Item) => other.mid !== mid && !this.#outdone.has(other.mid) && isTurn(other.payload)
      && other.payload.key === payload.key && (payload.state !== "open" || other.payload.items.length > 0);
    const isOutdone = items.some(isBetter);
    if (isOutdone) this.#outdone.add(mid);
    return isOutdone;
  }

  /** Whether one of the latest turns continues an answer that an older page may have. */
  get #lacksAnswer(): boolean {
    if (this.all.length >= this.#limit + MAX_SEARCHED) return false;
    const begun = new Set<unknown>();
    for (const [index, turn] of this.all.entries()) {
      if (!turn) return false; // the answer may have been deleted
      const { message, replaces, items } = turn.payload;
      const start = items.find((item) => fieldsOf(item).type === "start");
      if (message.role === "user") begun.add(defaultIdOf(turn.payload)).add(fieldsOf(start).messageId);
      else if (!replaces) begun.add(message.id);
      else if (!begun.has(message.id) && index >= this.all.length - this.#limit) return true;
    }
    return false;
  }

  /** Loads pages until there are enough turns, because a page of large ones is shorter, and whole answers. */
  async #fill(): Promise<void> {
    const needsMore = () => this.#ends.length > 0 && this.#channel.state === "joined" && this.more
      && !this.#list.loading && (this.all.filter(Boolean).length < this.#limit || this.#lacksAnswer);
    if (this.#isFilling || !needsMore()) return;
    this.#isFilling = true;
    // If a page fails, the next change tries again.
    for (let count = -1; needsMore() && count < this.#list.items.length;) {
      count = this.#list.items.length;
      await this.#list.loadOlder();
    }
    this.#isFilling = false;
    this.#listeners.changed();
  }

  #signalled({ from, payload }: Published): void {
    const { mid, chunks } = fieldsOf(payload);
    if (from !== undefined || !isListOf(chunks, (chunk) => typeof fieldsOf(chunk).at === "number")) return;
    this.#early = [...this.#early.slice(1 - MAX_EARLY), { mid, chunks: chunks as Passing[] }];
    this.#passEarly();
  }

  #passEarly(): void {
    for (const signal of this.#early.splice(0)) {
      const turn = this.all.find((each) => each && each.mid === signal.mid);
      if (turn) this.#listeners.passed(turn, signal.chunks);
      else this.#early.push(signal);
    }
  }
}
