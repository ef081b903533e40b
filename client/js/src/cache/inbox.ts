// Keeps the first entries of an inbox in the cache, and erases the rooms that leave it for good.

import type { InboxEntry } from "../base/types.js";
import type { Starling } from "../connection/starling.js";
import type { Paged } from "../rooms/paged.js";
import { type Cache, fieldsOf, listOf } from "./cache.js";
import { keep } from "./keeper.js";
import { isEvent } from "./page.js";

const MAX_ENTRIES = 100;

function isEntry(value: unknown): boolean {
  const { channel, ts, unread, mentions = 0, threads = [], last } = fieldsOf(value);
  const hasNumbers = [ts, unread, mentions].every((number) => typeof number === "number");
  return typeof channel === "string" && hasNumbers && Array.isArray(threads) && (last === undefined || isEvent(last));
}

/** Returns a function that stops it. */
export function keepInbox<E extends object>(client: Starling<E>, inbox: Paged<InboxEntry<E>>): () => void {
  /** The rooms that were listed at the last pruning, unless one that is not listed may have gone since. */
  let pruned: { cache: Cache; names: string } | undefined;
  const keeper = keep(client, {
    read: (cache) => cache.read("inbox"),
    restore(stored) {
      const entries = listOf(stored).filter(isEntry) as InboxEntry<E>[];
      inbox._restore(entries.map((entry) => [entry.channel, entry]));
    },
    write(cache) {
      if (!inbox._isLoaded) return;
      cache.writeInbox(inbox.entries.slice(0, MAX_ENTRIES));
      const listed = inbox.entries.map(({ channel }) => channel);
      const names = JSON.stringify([...listed].sort());
      if (cache !== pruned?.cache || names !== pruned.names) void cache.prune(listed);
      pruned = { cache, names };
    },
  });
  const ends = [
    keeper.close,
    inbox.on("change", keeper.changed),
    inbox.on("starling:watching", () => (pruned = undefined)),
    inbox.on("starling:entry", ({ after }) => after ?? (pruned = undefined)),
  ];
  return () => ends.forEach((end) => end());
}
