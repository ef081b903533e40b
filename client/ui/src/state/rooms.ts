// The member's rooms, from the inbox.

import type { InboxEntry } from "@starling/client";
import { type UsedInbox, useInbox, useStarling, useStatus } from "@starling/client/react";
import { useEffect, useMemo, useState } from "react";
import type { RoomInfo } from "../options.js";
import { useOptions, useShallow } from "./context.js";
import type { Options } from "./guard.js";
import { useSignOut } from "./owner.js";
import { stringIn } from "./people.js";
import { type Events, useSession } from "./session.js";
import { useStore } from "./store.js";

type Entry = InboxEntry<Events>;

export function describe(channel: string, entry: Entry | undefined, { room }: Options, isWatched: boolean): RoomInfo {
  const { data, last, unread = 0, muted = false, hidden = false } = entry ?? {};
  const own = room?.(channel, data ?? {});
  return {
    channel, data, last, muted, hidden,
    title: own?.title ?? stringIn(data, "title") ?? (entry ? channel : ""),
    avatar: own?.avatar ?? stringIn(data, "avatar"),
    // What arrives in front of the user's eyes is about to be marked as read.
    unread: isWatched ? 0 : unread,
  };
}

/** Like `useInbox`, with the rooms as the components show them. */
export function useRooms(inboxOptions?: { whileHidden?: boolean }): { inbox: UsedInbox<Events>; rooms: RoomInfo[] } {
  const inbox = useInbox<Events>(inboxOptions);
  const [options, watched] = [useOptions(), useStore(useSession().watched)];
  const rooms = useMemo(
    () => inbox.entries.map((entry) => describe(entry.channel, entry, options, watched.includes(entry.channel))),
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
  const isWatched = useStore(useSession().watched).includes(channel);
  return [useShallow(describe(channel, entry, useOptions(), isWatched)), entry];
}
