// The member's rooms, from the inbox.

import type { InboxEntry } from "@starling/client";
import { type UsedInbox, useInbox, useStarling, useStatus } from "@starling/client/react";
import { useEffect, useMemo, useState } from "react";
import { fieldsOf } from "../check.js";
import type { RoomInfo } from "../options.js";
import { useOptions, useShallow } from "./context.js";
import type { Options } from "./guard.js";
import { useSignOut } from "./current.js";
import { stringIn } from "./people.js";
import { type Events, keyOf } from "./session.js";
import { useWatched } from "./watched.js";

type Entry = InboxEntry<Events>;

/** The most rooms that a request may name, or ask for. */
const MAX_NAMED = 100;

/** Keeps the result for an entry the same, so that nothing renders again because of it. */
const merged = new WeakMap<Entry, object>();

/** Returns the room's data with the fields of the membership's. Only two objects are merged. */
function dataOf(entry: Entry | undefined): unknown {
  const { room, data } = entry ?? {};
  if (!entry || fieldsOf(room) !== room || fieldsOf(data) !== data) return data ?? room;
  if (!merged.has(entry)) merged.set(entry, { ...fieldsOf(room), ...fieldsOf(data) });
  return merged.get(entry);
}

/** Returns the threads with unread mentions, without those that the user is reading. */
export function threadsOf(entry: Entry | undefined, watched: readonly string[]): string[] {
  return entry?.threads?.filter((thread) => !watched.includes(keyOf({ channel: entry.channel, thread }))) ?? [];
}

/** A room that is marked as unread counts at least one. */
const unreadOf = (entry: Entry | undefined) => entry?.unread || (entry?.markedUnread ? 1 : 0);

export function describe(
  channel: string, entry: Entry | undefined, { room }: Options, watched: readonly string[] = [],
): RoomInfo {
  const data = dataOf(entry);
  const { last, unread = 0, mentions, muted = false, hidden = false, markedUnread, ignoresBlocks } = entry ?? {};
  const isWatched = watched.includes(keyOf({ channel }));
  const hasThreads = Boolean(entry?.threads?.length);
  const areMentionsWatched = (isWatched || (hasThreads && !unread)) && threadsOf(entry, watched).length === 0;
  const own = room?.(channel, data ?? {});
  return {
    channel, data, last, muted, hidden,
    title: own?.title ?? stringIn(data, "title") ?? (entry ? channel : ""),
    avatar: own?.avatar ?? stringIn(data, "avatar"),
    // What arrives in front of the user's eyes is about to be marked as read.
    unread: isWatched ? 0 : unreadOf(entry),
    ...(markedUnread && { markedUnread }),
    ...(ignoresBlocks && { ignoresBlocks }),
    ...(mentions !== undefined && { mentions: areMentionsWatched ? 0 : mentions }),
  };
}

/** Like `useInbox`, with the rooms as the components show them. */
export function useRooms(inboxOptions?: { whileHidden?: boolean }): { inbox: UsedInbox<Events>; rooms: RoomInfo[] } {
  const inbox = useInbox<Events>(inboxOptions);
  const [options, watched] = [useOptions(), useWatched()];
  const rooms = useMemo(
    () => inbox.entries.map((entry) => describe(entry.channel, entry, options, watched)),
    [inbox.entries, options, watched]);
  return { inbox, rooms };
}

/**
 * Returns a room, and its entry if the member has one, even if that is hidden or on a later page.
 * Its component must begin anew for each person: see `useOwner`.
 */
export function useRoom(channel: string): [RoomInfo, Entry | undefined] {
  const client = useStarling<Events>();
  const { connId } = useStatus();
  const { entries, loading, error } = useInbox<Events>();
  const listed = entries.find((entry) => entry.channel === channel);
  const [known, setKnown] = useState<Entry>();
  if (listed && listed !== known) setKnown(listed);
  useSignOut(() => setKnown(undefined));

  const isMissing = !listed && !error && (entries.length > 0 || !loading);
  useEffect(() => {
    if (!isMissing || !connId) return undefined;
    let isCurrent = true;
    // After a failure, the room works without its title.
    const load = () => void client.inbox({ channels: [channel], hidden: true })
      .then(({ channels }) => isCurrent && setKnown(channels[0]), () => {});
    load();
    const end = client.on("starling:inbox", ({ channels }) => (channels?.includes(channel) ?? true) && load());
    return () => {
      isCurrent = false;
      end();
    };
  }, [client, channel, isMissing, connId]);

  const entry = known?.channel === channel ? known : undefined;
  return [useShallow(describe(channel, entry, useOptions(), useWatched())), entry];
}

/** Returns the unread messages or mentions of all rooms, without those that the user is reading. */
export function useTotal(of: "unread" | "mentions"): number {
  const { inbox, rooms } = useRooms();
  const watched = inbox.entries.reduce((sum, entry, i) => {
    const count = of === "unread" ? unreadOf(entry) : entry.mentions ?? 0;
    return of === "unread" && entry.muted ? sum : sum + count - (rooms[i]?.[of] ?? 0);
  }, 0);
  return inbox[of] - watched;
}

/** Returns a function that describes some rooms, even if they are hidden or on a later page. */
export function useRoomsOf(channels: readonly string[]): (channel: string) => RoomInfo {
  const [client, { connId }, options] = [useStarling<Events>(), useStatus(), useOptions()];
  const { entries, loading } = useInbox<Events>();
  const [asked, setAsked] = useState<ReadonlyMap<string, Entry | undefined>>(new Map());
  useSignOut(() => setAsked(new Map()));
  const known = new Map([...asked, ...entries.map((entry) => [entry.channel, entry] as const)]);
  const missing = loading ? [] : [...new Set(channels)].filter((channel) => !known.has(channel)).slice(0, MAX_NAMED);
  useEffect(() => {
    if (missing.length === 0 || !connId) return undefined;
    let isCurrent = true;
    // After a failure, the rooms have no titles.
    client.inbox({ channels: missing, hidden: true }).then(({ channels: found }) => {
      const answers = missing.map((name) => [name, found.find(({ channel }) => channel === name)] as const);
      if (isCurrent) setAsked((before) => new Map([...before, ...answers]));
    }, () => {});
    return () => {
      isCurrent = false;
    };
  }, [client, connId, JSON.stringify(missing)]);
  return (channel) => describe(channel, known.get(channel), options);
}

interface AllEntries {
  entries: readonly Entry[];
  state: "loading" | "failed" | "done";
  /** Loads the next page. */
  loadMore: () => void;
}

const NONE: AllEntries = { entries: [], state: "loading", loadMore() {} };

/** Returns the inbox with its hidden rooms, page by page. It is only loaded again when `version` changes. */
export function useAllEntries(isWanted: boolean, version?: string): AllEntries {
  const [client, { connId }] = [useStarling<Events>(), useStatus()];
  const [all, setAll] = useState(NONE);
  useSignOut(() => setAll(NONE));
  useEffect(() => {
    if (!isWanted || !connId) return undefined;
    let isCurrent = true;
    async function load(earlier: readonly Entry[], cursor?: string) {
      const page = await client.inbox({ hidden: true, limit: MAX_NAMED, cursor }).catch(() => undefined);
      if (!isCurrent) return;
      if (!page) return setAll({ ...NONE, entries: earlier, state: "failed" });
      const entries = [...earlier, ...page.channels];
      let request: Promise<void> | undefined;
      const loadMore = () => void (request ??= page.next ? load(entries, page.next) : undefined);
      setAll({ entries, state: page.next ? "loading" : "done", loadMore });
    }
    void load([]);
    return () => {
      isCurrent = false;
    };
  }, [client, connId, isWanted, version]);
  return all;
}
