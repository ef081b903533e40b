// Finds the first unread message of a list, also if it is older than those that are loaded.

import type { Channel } from "../channel/channel.js";
import type { StarlingError } from "../base/errors.js";
import type { Events } from "./events.js";
import type { Item } from "./item.js";
import type { Pages } from "./pages.js";
import type { Mark } from "./reading.js";
import type { Page, Published } from "../base/types.js";

// The sizes of the requests that look forward from the last read message, and back from the latest.
const FORWARD = [5, 250, 250, 250, 250];
const BACK = [250, 250, 250, 250];

/** Whether an item of a list is unread if it follows the mark. */
export const mayBeUnread = ({ own, deleted }: Item): boolean => !own && !deleted;

export class FirstUnread {
  #channel: Channel;
  #events: Events;
  #pages: Pages;
  #changed: () => void;

  constructor(channel: Channel, events: Events, pages: Pages, changed: () => void) {
    this.#channel = channel;
    this.#events = events;
    this.#pages = pages;
    this.#changed = changed;
  }

  /** Returns its mid, if that is known. items are what the list shows. */
  _among(items: readonly Item[], mark: Mark | undefined): string | undefined {
    if (!mark || this.#events._thread) return undefined;
    const start = this.#start(mark);
    if (start === undefined) return this.#pages._newest ? undefined : mark._first;
    const { mid } = this.#events._rows[start] ?? {};
    const index = mid ? items.findLastIndex((item) => item.mid === mid) : items.length;
    // The list may drop it later.
    mark._first = items.find((item, i) => i >= index && mayBeUnread(item))?.mid;
    return mark._first;
  }

  /** Whether the unread messages may begin before the loaded ones. */
  _isOlder(mark: Mark | undefined): boolean {
    return mark !== undefined && this.#pages._more && this.#start(mark) === undefined;
  }

  /** Asks a gateway for it, if the list has the latest messages, and it is older. */
  _seek(mark: Mark | undefined): void {
    if (!mark || mark._first || mark._isSought || this.#events._thread) return;
    if (!this.#pages._isSettled || this.#pages._newest || !this._isOlder(mark)) return;
    mark._isSought = true;
    const found = mark._until ? this.#findAfter(mark._until) : this.#findBack(mark._count, mark._countedAt);
    found.then((mid) => {
      mark._first ??= mid;
      if (mid) this.#changed();
    }, () => {}); // The next gap tries again, and older pages show it anyway.
  }

  /** Returns the index of the row at which the unread messages begin, unless they may begin elsewhere. */
  #start({ _until: until, _first: first }: Mark): number | undefined {
    const [events, pages] = [this.#events, this.#pages];
    const afterRead = events._indexOf(until) + 1;
    if (afterRead > 0) return afterRead;
    const index = events._indexOf(first);
    if (index >= 0) return index;
    const at = events._get(until)?.ts;
    const count = at === undefined ? 0 : events._rows.findLastIndex(({ ts }) => ts <= at) + 1;
    return count || (pages._more || pages._latest || pages._newest ? undefined : 0);
  }

  #isUnread(event: Published): boolean {
    return this.#events._isListed(event) && !this.#events._isOwn(event.from);
  }

  async #findAfter(until: string): Promise<string | undefined> {
    let afterMid: string | undefined = until;
    for (const limit of FORWARD) {
      // `related: 0` leaves out reactions and replies.
      const page: Page | undefined = await this.#channel.history({ afterMid, limit, related: 0 })
        .catch((err: StarlingError) => (err.code === "not_found" ? undefined : Promise.reject(err)));
      // The last read message has expired, so all others are unread.
      if (!page) return this.#findBack();
      // A gateway that is too old for `afterMid` sends the latest messages.
      if (page.newer === undefined) break;
      const first = page.messages.find((event) => this.#isUnread(event));
      if (first || !page.newer) return first?.mid;
      afterMid = page.messages.at(-1)?.mid;
    }
    return undefined;
  }

  /** Finds the oldest of the messages that a gateway has counted as unread at some time, or of all. */
  async #findBack(count = Infinity, countedAt = Infinity): Promise<string | undefined> {
    let left = count;
    let before: string | undefined;
    let oldest: string | undefined;
    for (const limit of BACK) {
      const { messages, more } = await this.#channel.history({ before, limit, related: 0 });
      for (const event of [...messages].reverse()) {
        if (event.about || event.ts > countedAt || this.#events._isOwn(event.from)) continue;
        if (this.#isUnread(event)) oldest = event.mid;
        if (--left === 0) return oldest;
      }
      before = messages[0]?.mid;
      if (!more || !before) break;
    }
    return oldest;
  }
}
