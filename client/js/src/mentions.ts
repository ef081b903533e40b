/**
 * The messages that name a member, in all rooms.
 *
 * @packageDocumentation
 */

import type { Inbox } from "./inbox.js";
import { mayMention } from "./base/names.js";
import { Paged, type PagedEvents } from "./rooms/paged.js";
import { holdInbox } from "./sharing.js";
import type { Starling } from "./connection/starling.js";
import type { Frame, InboxEntry, Mention, PageOptions, Status } from "./base/types.js";

export type { Mention };

const LIMIT = 50;
// The most messages that a request may ask for.
const MAX_LIMIT = 100;
// An ordinary message can hide another change in the same second, which the list then shows after this time.
const RECHECK_MS = 15_000;
// The first `starling:inbox` after an event may still be about earlier changes.
const EVENTS_UNTIL_STORED = 2;

const stateOf = (entry: InboxEntry | undefined) => (
  JSON.stringify([entry?.mentions ?? 0, entry?.threads, entry?.muted]));

/**
 * This member's mentions, read or not, newest first. It connects the client, joins nothing, and stays up to date
 * until `close`. It is empty if the gateway offers no mentions.
 */
export class Mentions<E extends object = Record<string, unknown>> extends Paged<Mention<E>> {
  #client: Starling<E>;
  /** It tells mentions from ordinary messages. A sidebar of the hooks uses the same one. */
  #inbox: Inbox<E>;
  /** For joined rooms with a change that the database may still lack: how many more events cause a reload. */
  #storing = new Map<string, number>();
  #timer: ReturnType<typeof setTimeout> | undefined;

  /** limit is how many messages to load at once, up to 100. Default: 50. */
  constructor(client: Starling<E>, { limit = LIMIT }: { limit?: number } = {}) {
    super(limit, MAX_LIMIT);
    const [inbox, release] = holdInbox(client);
    this.#client = client;
    this.#inbox = inbox;
    this._ends.push(
      client.on("status", (status) => this.#follow(status)),
      client.on("reset", () => this._clear()),
      client.on("starling:frame", (frame) => this.#received(frame)),
      client.on("starling:inbox", ({ channels = [] }) => channels.forEach((channel) => this.#stored(channel))),
      inbox.on("starling:watching", () => super.reload()),
      inbox.on("starling:entry", (change) => this.#compare(change)),
      inbox.on("change", () => this.#followInbox()),
      release,
      () => clearTimeout(this.#timer),
    );
    this.#followInbox();
  }

  override reload(): void {
    if (this.#inbox.error) this.#inbox.reload();
    super.reload();
  }

  /** Changes could go unnoticed until the inbox is loaded. @internal */
  _isReady(): boolean {
    return this.#client.status.phase === "online" && !this.#inbox.loading;
  }

  /** @internal */
  async _page(options: PageOptions): Promise<[[string, Mention<E>][], string | undefined]> {
    if (!this.#client.offers("mentions")) return [[], undefined];
    const { messages, next } = await this.#client.mentions(options);
    return [messages.map((message) => [message.mid, message]), next];
  }

  /** @internal */
  override _clear(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#storing.clear();
    super._clear();
  }

  #follow({ phase, error }: Status): void {
    if (phase !== "failed") return this._run();
    // The client may connect again as another member.
    this._clear();
    if (error) this._fail(error);
  }

  #followInbox(): void {
    const { error } = this.#inbox;
    // A gateway without a database refuses the inbox, and has no mentions.
    if (error && (this.#client.offers("mentions") || this.#client.status.phase === "failed")) this._fail(error);
    else this._run();
  }

  /** Handles the events of joined rooms, whose entries the inbox does not request, and read positions. */
  #received(frame: Frame): void {
    const { type, channel, offset, payload } = frame;
    if (channel !== undefined) {
      if (offset && mayMention(frame, this.#client.member)) this.#expect(channel);
    } else if (type === "starling:edited" || type === "starling:deleted") {
      if (this._loaded.has(payload.mid) || this.loading) this.#expect(payload.channel);
    } else if (type === "starling:read") {
      const isAffected = (entry: Mention<E>) => entry.channel === payload.channel && entry.unread && !entry.about;
      if (this.loading || this.entries.some(isAffected)) super.reload();
    }
  }

  #expect(channel: string): void {
    this.#storing.set(channel, EVENTS_UNTIL_STORED);
    this.#recheck();
  }

  #stored(channel: string): void {
    const count = this.#storing.get(channel);
    if (!count) return;
    if (count > 1) this.#storing.set(channel, count - 1);
    else this.#storing.delete(channel);
    super.reload();
  }

  /** Reloads unless an ordinary message or a read position explains why the gateway has named a room. */
  #compare({ channel, before, after }: PagedEvents["starling:entry"]): void {
    const isListed = this.entries.some((entry) => entry.channel === channel);
    if (after?.mentions === undefined) {
      if (isListed) super.reload();
      return;
    }
    const { last, ts, read } = after;
    const isExplained = before !== undefined && (ts > before.ts || read !== before.read);
    // A mention that another device has read at once, or one after the hundredth, changes no count.
    const isNamed = last && last.mid !== before?.last?.mid && mayMention(last, this.#client.member);
    if (stateOf(before) !== stateOf(after) || isNamed || (isListed && !isExplained)) super.reload();
    else this.#recheck();
  }

  #recheck(): void {
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined;
      super.reload();
    }, RECHECK_MS);
  }
}
