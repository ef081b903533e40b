// Keeps the texts of composers in the app's `storage`, so that they outlive their tab or app.

import { type Cache, fitting, keep, LIMITS } from "@starling/client/sharing";
import { fieldsOf, type Mention } from "../check.js";
import type { Session } from "../state/session.js";
import type { Draft } from "../state/work.js";
import { draftIn } from "./drafts.js";

/** Returns what to store for each room. An upload ends with its page, and its file expires. */
function byRoom(drafts: readonly Draft[]): Map<string, object[]> {
  const rooms = new Map<string, object[]>();
  for (const { place, text, people, quote, edited, sent } of drafts) {
    if (!text || edited || sent) continue;
    const named = people.map(({ id, name }) => ({ id, name }));
    const draft = { thread: place.thread, text, people: named, quote };
    rooms.set(place.channel, [draft, ...(rooms.get(place.channel) ?? [])]);
  }
  return rooms;
}

const listOf = (value: unknown): unknown[] => (Array.isArray(value) ? value : []);
const isMention = (value: unknown): value is Mention =>
  typeof fieldsOf(value).id === "string" && typeof fieldsOf(value).name === "string";
const isQuote = (value: unknown): value is NonNullable<Draft["quote"]> => typeof fieldsOf(value).mid === "string";

async function read(cache: Cache): Promise<Draft[]> {
  const drafts: Draft[] = [];
  for (const channel of await cache.rooms("drafts")) {
    for (const stored of listOf(await cache.read(`drafts ${channel}`)).toReversed()) {
      const { thread, text, people, quote } = fieldsOf(stored);
      const place = typeof thread === "string" ? { channel, thread } : { channel };
      if (typeof text !== "string") continue;
      const named = listOf(people).filter(isMention);
      drafts.push({ place, text, people: named, uploads: [], ...(isQuote(quote) && { quote }) });
    }
  }
  return drafts;
}

/** It only writes the rooms that change here, because other tabs have drafts, too. */
export function keepDrafts({ client, drafts, me }: Session): void {
  let known = new Map<string, object[]>();
  /** The rooms that this page has written. What it reads about them may be older. */
  const written = new Set<string>();
  const keeper = keep(client, {
    read,
    restore(stored) {
      const added = stored.filter((one) => !written.has(one.place.channel) && !draftIn(drafts.get(), one));
      const all = [...added, ...drafts.get()];
      for (const { place } of added) known.set(place.channel, byRoom(all).get(place.channel) ?? []);
      drafts.set(all);
    },
    write(cache) {
      if (!me.get()) return;
      const now = byRoom(drafts.get());
      for (const channel of new Set([...known.keys(), ...now.keys()])) {
        const own = now.get(channel);
        if (JSON.stringify(own) === JSON.stringify(known.get(channel))) continue;
        written.add(channel);
        cache.write("drafts", channel, own && fitting(own, LIMITS.drafts.bytes));
      }
      known = now;
    },
  });
  me.subscribe(() => {
    // What the tab has kept through a reload is stored already, or was erased.
    known = byRoom(drafts.get());
    written.clear();
  });
  let count = 0;
  drafts.subscribe(() => {
    keeper.changed();
    // A text that was sent must not return as a draft.
    const before = count;
    count = drafts.get().filter(({ text }) => text).length;
    if (count < before) keeper.hurry();
  });
}
