// The own messages that one list shows until a gateway has accepted them.

import type { Channel } from "../channel/channel.js";
import { hasSameContent } from "./doubt.js";
import type { StarlingError } from "../base/errors.js";
import type { Item, Prepare } from "./item.js";
import { randomId } from "../base/platform.js";
import { outboxOf } from "./outbox.js";
import { type News, queuesOf, type Reply, Unsent } from "./unsent.js";

/** The options of `send`. */
export interface SendOptions {
  /** The mid of another message, in whose `related` this one is shown. */
  about?: string;
  /**
   * Returns the payload to send, for example after an upload. Until then, the message is shown with the given
   * one, and later ones wait. It makes the message `ordered`. If it rejects, `retry` calls it again.
   */
  prepare?: Prepare;
  /** See `Progress`. Default: whoever is signed in now. @internal */
  author?: number;
}

/** What sending needs from its list. @internal */
export interface Host {
  /** Whether the list has a place for a message. */
  _shows(item: Item): boolean;
  /** Returns the mid that a message is about, from its own field or from its payload. */
  _aboutOf(item: Item): string | undefined;
  _hasHistory(): boolean;
  /** Does what follows a new own message, such as going to the latest ones. */
  _wrote?(item: Item): void;
  /** Returns the function to call when a gateway has accepted a message that is on its way now. */
  _expect(): Accepted;
  /** Returns the mid of the message with this key, if its event has arrived. */
  _midOf(key: string): string | undefined;
  _delete(item: Item): Promise<void>;
  _changed(): void;
}

/**
 * sent is the message to show, unless its event has arrived. isOther: the event that was taken for it has
 * another mid. @internal
 */
export type Accepted = (mid: string, sent: Item | undefined, isOther: boolean) => void;

/** @internal */
export class Outgoing {
  #unsent: Unsent;
  #list: Host;
  #isOrdered: boolean;
  /** Stops following the ordered messages, which only the queue has. */
  _close: () => void;
  /** For each ordered message that is on its way, by key. */
  #expected = new Map<string, Accepted>();
  /** The ordered messages that are shown. */
  #ordered: readonly Item[] = [];
  /** The plain messages, by key. */
  #items = new Map<string, Item>();
  /** The keys of messages that were taken back before they were sent, until they are deleted. */
  #withdrawn = new Set<string>();
  /**
   * The mids of messages whose events have arrived before the reply, by key. They may be those of the
   * same text from another device. The mid is "" if the gateways have lost that event.
   */
  #arrived = new Map<string, string>();
  /** How often the list has forgotten its member. */
  #resets = 0;

  constructor(channel: Channel, { ordered = false }: { ordered?: boolean }, list: Host) {
    if (ordered) outboxOf(channel.client);
    this.#unsent = Unsent.of(channel);
    this.#list = list;
    this.#isOrdered = ordered;
    const { listeners } = queuesOf(channel.client);
    const listener = (name: string, news: News) => name === channel.name && this.#learn(news);
    listeners.add(listener);
    this._close = () => void listeners.delete(listener);
  }

  get _items(): Iterable<Item> {
    const { ordered } = this.#unsent;
    const arrived = ordered.filter(({ item, copy }) => copy && this.#list._midOf(item.key)).map(({ item }) => item);
    return [...this.#items.values(), ...this.#ordered.filter((item) => !arrived.includes(item))];
  }

  _isWithdrawn(key: string): boolean {
    return this.#withdrawn.has(key);
  }

  _send(item: Item, { author, prepare }: SendOptions = {}): void {
    const about = this.#aboutOf(item);
    if (this.#isOrdered || prepare) this.#unsent.enqueue(item, { about, author, prepare });
    else this.#follow(item, this.#unsent.publish(item, about, author));
  }

  _retry(key: string): void {
    const failed = this.#items.get(key);
    if (failed?.status !== "failed") return this.#unsent.retry(key);
    const item = { ...failed, status: "sending", error: undefined } as const;
    return this.#follow(item, this.#unsent.publish(item, this.#aboutOf(item)));
  }

  _discard(key: string): void {
    if (this.#items.get(key)?.status !== "failed") return this.#unsent.discard(key);
    this.#forget(key);
    return this.#list._changed();
  }

  /** Takes a message back, and deletes it if a gateway has accepted it. */
  async _withdraw(item: Item): Promise<void> {
    const { key } = item;
    if (this.#withdrawn.has(key)) return;
    this.#withdrawn.add(key);
    const accepted = this.#unsent.withdraw(key);
    this.#items.delete(key);
    this.#list._changed();
    try {
      const mid = (await accepted) ?? this.#list._midOf(key);
      if (mid) await this.#list._delete({ ...item, mid });
    } finally {
      this.#withdrawn.delete(key);
      this.#list._changed();
    }
  }

  /** Notes a new own event, which may arrive before the reply. Returns it with the key of its message. */
  _received(event: Item): Item {
    const original = this.#unsent.ordered.find(({ copy }) => copy === event.mid);
    if (original) return { ...event, key: original.item.key };
    const sent = [...this.#items.values()].find((item) => (
      hasSameContent(item, event) && this.#list._aboutOf(item) === this.#list._aboutOf(event)));
    if (!sent) return event;
    this.#forget(sent.key);
    if (sent.status === "sending") this.#arrived.set(sent.key, event.mid!);
    return { ...event, key: sent.key };
  }

  /** Notes that the gateways have lost an event. If the client is still repeating it, it is shown again. */
  _lost(item: Item): void {
    this.#unsent.lost(item.mid);
    if (this.#arrived.get(item.key) !== item.mid) return;
    this.#arrived.set(item.key, "");
    this.#items.set(item.key, { ...item, mid: undefined, status: "sending" });
  }

  /** Shows the messages that earlier lists, or this page before a reload, have not sent. */
  _adopt(): void {
    for (const [item, reply] of this.#unsent.all()) {
      if (!this.#items.has(item.key) && this.#list._shows(item)) this.#follow(item, reply);
    }
  }

  /** Forgets the previous member. */
  _reset(): void {
    this.#items.clear();
    this.#arrived.clear();
    this.#expected.clear();
    this.#resets += 1;
    this._adopt();
  }

  #aboutOf(item: Item): string | undefined {
    return this.#list._hasHistory() ? this.#list._aboutOf(item) : undefined;
  }

  #learn(news: News): void {
    const ordered = this.#unsent.ordered.map(({ item }) => item).filter((item) => this.#list._shows(item));
    const isSame = ordered.length === this.#ordered.length && ordered.every((item, i) => item === this.#ordered[i]);
    this.#ordered = ordered;
    if (news.kind && this.#list._shows(news.item)) {
      const { key, mid } = news.item;
      if (news.kind === "written") this.#list._wrote?.(news.item);
      if (news.kind === "publishing") this.#expected.set(key, this.#list._expect());
      // One that was found gets its place from its event or page.
      if (news.kind === "sent" && !news.isFound) {
        const isOther = (news.copy ?? mid) !== mid;
        (this.#expected.get(key) ?? this.#list._expect())(mid!, { ...news.item, key: isOther ? mid! : key }, isOther);
      }
    }
    for (const key of this.#expected.keys()) if (!this.#unsent.has(key)) this.#expected.delete(key);
    if (!isSame) this.#list._changed();
  }

  #forget(key: string): void {
    this.#items.delete(key);
    this.#unsent.delete(key);
  }

  /** Shows a plain message as being sent, until there is a reply. */
  #follow(item: Item, reply: Reply): void {
    const { key } = item;
    const resets = this.#resets;
    const accepted = this.#list._expect();
    this.#items.set(key, item);
    this.#list._changed();
    reply.then(({ mid }) => {
      if (resets !== this.#resets) return;
      const arrived = this.#arrived.get(key);
      this.#arrived.delete(key);
      if (arrived !== mid) this.#forget(key);
      const sent = { ...item, key: arrived ? mid : key, mid, status: "sent" } as const;
      accepted(mid, arrived === mid ? undefined : sent, (arrived || mid) !== mid);
    }, (error: StarlingError) => {
      if (resets !== this.#resets) return;
      const arrived = this.#arrived.get(key);
      this.#arrived.delete(key);
      // Without an answer, the event was probably that of this message.
      if (arrived && error.name !== "RefusedError") return;
      // The member has taken it back, or has signed out after this list was closed.
      if (!this.#unsent.has(key) && arrived === undefined) {
        this.#items.delete(key);
        this.#list._changed();
        return;
      }
      const failed = { ...item, key: arrived ? randomId() : key, status: "failed", error } as const;
      this.#items.set(failed.key, failed);
      this.#unsent.fail({ ...item, key: failed.key }, reply, error);
      this.#list._changed();
    });
  }
}
