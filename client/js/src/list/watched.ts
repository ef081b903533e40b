// Loads the related events that pages have only counted, for the messages that a program watches.

import type { Channel } from "../channel/channel.js";
import type { StarlingError } from "../base/errors.js";
import type { Events } from "./events.js";
import type { Pages } from "./pages.js";
import { MAX_OF_TYPE, type Omitted } from "./related.js";
import { Unsent } from "./unsent.js";
import type { HistoryOptions } from "../base/types.js";

// Larger requests take turns at the database.
const LIMIT = 250;
// Any member can add events, so this bounds the work of readers.
const MAX_REQUESTS = 12;

export class Watched {
  #channel: Channel;
  #events: Events;
  #pages: Pages;
  #changed: () => void;
  #isBusy = false;

  constructor(channel: Channel, events: Events, pages: Pages, changed: () => void) {
    this.#channel = channel;
    this.#events = events;
    this.#pages = pages;
    this.#changed = changed;
  }

  /** Loads what watched messages lack, for one of them at a time. */
  _load(): void {
    if (this.#isBusy || !this.#pages._isSettled) return;
    for (const { _mid: mid, _type: type } of this.#events._watched) {
      const omitted = mid && this.#events._related._of(mid)?._omitted;
      if (!omitted || !(omitted._counts.has(type) || omitted._hasOthers) || omitted._done.has(type)) continue;
      this.#isBusy = true;
      void this.#loadOne(mid, type, omitted).catch((err: StarlingError) => {
        if (err.name !== "TimeoutError") omitted._done.add(type);
      }).then(() => {
        this.#isBusy = false;
        this._load();
      });
      return;
    }
  }

  /** Begins with the oldest events, so that later ones never take their place. */
  async #loadOne(about: string, type: string, omitted: Omitted): Promise<void> {
    const [events, pages] = [this.#events, this.#pages];
    const [related, lastLoad] = [events._related, pages._lastLoad];
    const stored = related._of(about)?._events.filter((event) => event.type === type && !event.deleted) ?? [];
    const isCountExact = !omitted._hasOthers && stored.length + (omitted._counts.get(type) ?? 0) < MAX_OF_TYPE;
    const simultaneous = stored.filter(({ ts }) => ts === omitted._until);
    // A message from SQL can be newer than its events.
    let from: HistoryOptions = { around: about };
    for (let requests = 0; requests < MAX_REQUESTS; requests++) {
      const { messages, newer } = await Unsent.of(this.#channel).loadPage({ about, limit: LIMIT, ...from });
      const isCurrent = pages._isSettled && lastLoad === pages._lastLoad && related._of(about)?._omitted === omitted;
      if (!isCurrent || !events._isWatched(about)) return;
      for (const event of messages.filter((each) => each.type === type && !related._get(each.mid))) {
        const item = events._item(event);
        // A deletion that has overtaken the page was subtracted already.
        if (!item.deleted) related._uncount({ about, type, at: item.ts });
        related._set(item);
      }
      // Simultaneous events are in the order of their arrival, but those that the list had are the later ones.
      for (const item of simultaneous.flatMap(({ mid }) => related._get(mid) ?? [])) {
        related._delete(item.mid);
        related._set(item);
      }
      this.#changed();
      if (!newer || (isCountExact && !omitted._counts.has(type))) break;
      from = { afterMid: messages.at(-1)?.mid };
    }
    omitted._done.add(type);
  }
}
