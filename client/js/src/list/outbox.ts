// The ordered messages of all channels of a client.

import type { Channel } from "../channel/channel.js";
import { Emitter } from "../base/emitter.js";
import { type Item, NONE, type Prepare } from "./item.js";
import { randomId } from "../base/platform.js";
import { channelsOf } from "./saved.js";
import { shared } from "../base/shared.js";
import type { Starling } from "../connection/starling.js";
import { queuesOf, Unsent } from "./unsent.js";

/** A message of a list with the option `ordered`, and the name of its channel. */
export type OutboxItem = Item<unknown> & { readonly channel: string };

export interface OutboxEvents {
  /** `member` or `items` has changed. */
  change: void;
  /** A gateway has accepted a message, which now has its `mid`. */
  sent: OutboxItem;
}

/** Shows and sends the ordered messages of all channels, without a list. Get it from `outboxOf`. */
export class Outbox extends Emitter<OutboxEvents> {
  #client: Starling;
  #member = "";
  #wasOnline = false;
  #items: readonly OutboxItem[] = [];
  /** What `#items` was made of. */
  #sources: readonly Item[] = [];

  /** @internal */
  constructor(client: Starling) {
    super();
    this.#client = client;
    const queues = queuesOf(client);
    queues.resume = () => void this.#resume();
    queues.listeners.add((channel, news) => {
      this.#update();
      if (news.kind === "sent" && news.message.ordered) this._emit("sent", { ...news.item, channel });
    });
    client.on("status", () => this.#identify());
    client.on("reset", () => this.#setMember(""));
    this.#identify();
  }

  /** Who is signed in, or "". A token from `getToken` reveals that before there is a connection. */
  get member(): string {
    return this.#member;
  }

  /** The messages that wait or have failed. Each change creates a new array. */
  get items(): readonly OutboxItem[] {
    return this.#items;
  }

  /** Like `send` of a list with the option `ordered`. Returns the message's key. */
  send(name: string, type: string, payload: unknown, options: { about?: string; prepare?: Prepare } = {}): string {
    const [channel, from, { about, prepare }] = [this.#client.channel(name), this.#member, options];
    const item: Item = {
      key: randomId(), mid: undefined, type, from, own: true, info: channel.presence.data.get(from), ts: Date.now(),
      rev: 0, status: "sending", error: undefined, related: NONE, deleted: false,
      payload: JSON.parse(JSON.stringify(payload ?? null)), ...(about && { about }),
    };
    if (!about) channel.typing.stop();
    Unsent.of(channel).add(item, { ordered: true, prepare });
    return item.key;
  }

  /** Sends a failed message again. `prepare` replaces the function of `send`, which a reload loses. */
  retry({ key }: Pick<Item, "key">, { prepare }: { prepare?: Prepare } = {}): void {
    for (const queue of queuesOf(this.#client).all.values()) queue.retry(key, prepare);
  }

  /**
   * Sets the function that sees each message when it is its turn, also after a reload. If the payload may be out of
   * date, it returns a `prepare`, which then runs first. It must not throw. The components use it for old uploads.
   */
  beforeSend(review: (item: OutboxItem) => Prepare | undefined): void {
    queuesOf(this.#client).review = (channel, item) => review({ ...item, channel });
  }

  /** Removes a message that has failed, or is waiting for `prepare`. */
  discard({ key }: Pick<Item, "key">): void {
    for (const queue of queuesOf(this.#client).all.values()) queue.discard(key);
  }

  #identify(): void {
    const { phase } = this.#client.status;
    const member = phase === "closed" ? "" : this.#client.getIdentity().member;
    const isBack = phase === "online" && !this.#wasOnline;
    this.#wasOnline = phase === "online";
    if (member === this.#member && !isBack) return;
    if (member !== this.#member) this.#setMember(member);
    void this.#resume();
  }

  #setMember(member: string): void {
    this.#member = member;
    this._emit("change");
  }

  async #resume(): Promise<void> {
    if (!this.#member) return;
    // Those that the storage has not taken are still in their queues.
    const names = [...await channelsOf(this.#client, this.#member), ...queuesOf(this.#client).all.keys()];
    for (const name of names) Unsent.of(this.#client.channel(name) as Channel).advanceSoon();
  }

  #update(): void {
    const all = [...queuesOf(this.#client).all].flatMap(([channel, { messages }]) => (
      messages.filter(({ ordered }) => ordered).map(({ item }) => ({ item, channel }))));
    if (all.length === this.#sources.length && all.every(({ item }, i) => item === this.#sources[i])) return;
    this.#sources = all.map(({ item }) => item);
    this.#items = all.map(({ item, channel }) => ({ ...item, channel }));
    this._emit("change");
  }
}

/**
 * Returns the client's outbox, always the same object. From the first call on, the ordered messages of
 * earlier pages are sent as soon as the client has their author.
 */
export function outboxOf<E extends object>(client: Starling<E>): Outbox {
  return shared(client, "outbox", () => new Outbox(client as unknown as Starling));
}
