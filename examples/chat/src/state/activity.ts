// What is unread in this person's activity: mentions, and replies in their threads.

import { useChannel, useUnread } from "@starling/client/react";
import { createContext, useMemo, useRef } from "react";
import { MAX_ACTIVITY } from "../../shared/api";
import { type Activity, activityOf } from "../../shared/events";
import { api } from "./chat";

export interface UsedActivity {
  /** The latest events of the channel, which point to messages. */
  entries: readonly unknown[];
  count: number;
  /** The mids of the messages to which the unread entries point. */
  unread: readonly string[];
  /** Reports that the user has seen one of these messages. */
  see(this: void, mid: string): void;
  markAllRead(this: void): void;
}

export const ActivityContext = createContext<UsedActivity | undefined>(undefined);

export function useActivity(person: string): UsedActivity {
  const name = activityOf(person);
  const { channel, messages } = useChannel<Activity>(name, { presence: "none", history: MAX_ACTIVITY });
  const count = useUnread([name])[name] ?? 0;
  const unread = count > 0 ? messages.slice(-count) : [];
  const reported = useRef(new Set<string>());

  function see(mid: string) {
    if (reported.current.has(mid)) return;
    reported.current.add(mid);
    api("activity/seen", { mid }).catch(() => reported.current.delete(mid));
  }

  function markAllRead() {
    const last = messages.at(-1)?.mid;
    if (last) channel?.markRead(last).catch(console.warn);
  }

  // Each message on the page renders again when this changes.
  return useMemo(
    () => ({ entries: messages, count, unread: unread.map(({ payload }) => payload?.mid), see, markAllRead }),
    [channel, messages, count]);
}
