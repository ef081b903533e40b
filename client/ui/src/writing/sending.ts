// Sends the messages of a room or a thread in the order in which they were written.
//
// The client gives up on a message after 100 seconds, because gateways then no longer recognize a
// repetition, and goes on with the later ones. So it gets one message at a time, and only while it
// is online. The others wait here, without a time limit.

import type { ListOptions } from "@starling/client/messages";
import { type RoomHandle, type UsedMessages, useMessages, useStatus } from "@starling/client/react";
import { useEffect, useMemo, useState } from "react";
import type { ChatMessage, Place } from "../options.js";
import { type Events, keyOf, type Session, useMe, useSession } from "../state/session.js";
import { useStore } from "../state/store.js";

/** How many of a room's latest events are searched for a message whose answer was lost. */
const SEARCHED = 500;
/** How far the clocks of the gateways may differ. */
const SKEW_MS = 60_000;

export type List = UsedMessages<Events>;
/** Writes in one room or thread, and stays the same between renders. */
export type Writer = RoomHandle<Events>;

/** Adds a message to the queue. The list of its place sends it, or else the outbox does. */
export function enqueue(session: Session, place: Place, payload: unknown): void {
  const { waiting, me, infos } = session;
  waiting.set([...waiting.get(), {
    channel: place.channel, about: place.thread, payload, key: `${Math.random()}`, ts: Date.now(), from: me.get(),
    info: infos.get().get(me.get()), own: true, type: "message", status: "sending", mid: undefined, error: undefined,
    rev: 0, related: [], deleted: false,
  }]);
  noteUnsent(session, place, true);
}

/** Removes and returns a message, if it is still waiting. */
function dequeue({ waiting }: Session, { key }: { key: string }): ChatMessage | undefined {
  const found = waiting.get().find((item) => item.key === key);
  if (found) waiting.set(waiting.get().filter((item) => item !== found));
  return found;
}

function noteUnsent({ unsent }: Session, place: Place, hasUnsent: boolean): void {
  const others = unsent.get().filter((other) => keyOf(other) !== keyOf(place));
  unsent.set(hasUnsent ? [...others, place] : others);
}

/** Like `useMessages`, but a new message waits for the earlier ones. */
export function useOrderedMessages(channel: string, options: ListOptions<Events>): List {
  const [session, me] = [useSession(), useMe()];
  const list = useMessages<Events>(channel, options);
  const { thread } = options;
  const all = useStore(session.waiting);
  const queue = useMemo(
    () => all.filter((item) => item.channel === channel && item.about === thread), [all, channel, thread]);

  // An effect opens the list. Until then, it lacks the message that is on its way.
  const name = JSON.stringify([channel, options]);
  const [opened, setOpened] = useState("");
  useEffect(() => setOpened(name), [name]);
  const isOnline = useStatus().phase === "online" && list.state === "joined" && opened === name;

  // A person who was removed sees these as not sent, so a later invitation must not send them.
  const first = queue.find(({ status }) => status === "sending");
  useEffect(() => {
    if (!first || list.state !== "refused") return;
    session.waiting.set(session.waiting.get().map((one) => (queue.includes(one) ? { ...one, status: "failed" } : one)));
  }, [first, list.state]);

  const isRepeating = useRepeating(list, isOnline);
  const isBusy = isRepeating || list.items.some(({ mid, status }) => !mid && status === "sending");
  // Before the first token, only the client can keep a message from being sent as somebody else.
  const next = (isOnline && !isBusy) || !me ? first : undefined;
  useEffect(() => {
    const taken = next && dequeue(session, next); // A room can have two lists.
    if (taken) list.room.send("message", taken.payload);
  }, [next]);

  const items = useMemo(() => (queue.length > 0 ? [...list.items, ...queue] : list.items), [list.items, queue]);
  const hasUnsent = items.some(({ mid }) => !mid);
  // Messages from before a reload appear once the list has loaded.
  const isKnown = hasUnsent || (opened === name && list.state === "refused") || (isOnline && !list.loading);
  useEffect(() => {
    if (isKnown) noteUnsent(session, { channel, thread }, hasUnsent);
  }, [session, channel, thread, isKnown, hasUnsent]);

  const room = useMemo(() => queued(session, list.room, { channel, thread }), [session, list.room, channel, thread]);
  return { ...list, items, room };
}

/** Returns a handle that puts new messages into the queue. */
function queued(session: Session, room: Writer, place: Place): Writer {
  return {
    ...room,
    send(type, payload, options) {
      if (type === "message") enqueue(session, place, payload);
      else room.send(type, payload, options);
    },
    retry(item) {
      const failed = dequeue(session, item);
      if (failed) enqueue(session, place, failed.payload);
      else room.retry(item);
    },
    discard(item) {
      dequeue(session, item);
      room.discard(item);
    },
    async delete(item) {
      const taken = dequeue(session, item);
      if (!taken) await room.delete(item);
    },
  };
}

/** Repeats a message that has timed out, if the room lacks it. Returns whether that is undecided. */
function useRepeating(list: List, isOnline: boolean): boolean {
  const session = useSession();
  const { doubtful } = session;
  const decided = useStore(doubtful);
  const expired = list.items.find(({ key, error }) => error?.code === "timeout" && !decided.includes(key));
  useEffect(() => {
    if (!isOnline || !expired) return undefined;
    let isCurrent = true;
    void isMissing(session, list, expired).then((isSafe) => {
      if (!isCurrent) return;
      if (isSafe) list.room.retry(expired);
      else doubtful.set([...doubtful.get(), expired.key]);
    });
    return () => {
      isCurrent = false;
    };
  }, [isOnline, expired]);
  return expired !== undefined;
}

/** Reports whether the room certainly lacks a message. */
async function isMissing(session: Session, { channel }: List, item: ChatMessage): Promise<boolean> {
  const page = await channel?.history({ limit: SEARCHED, deleted: true }).catch(console.warn);
  if (!page) return false;
  const since = session.gatewayTime(item.ts) - SKEW_MS;
  const isCovered = !page.more || (page.messages[0]?.ts ?? Infinity) < since;
  const candidates = page.messages.filter(({ type, from, ts, about }) => (
    type === item.type && from === session.me.get() && ts >= since && about === item.about));
  // Another device may have edited or deleted it since.
  const mayHaveArrived = candidates.some(({ payload, rev, deleted }) => (
    deleted || rev || JSON.stringify(payload) === JSON.stringify(item.payload)));
  return isCovered && !mayHaveArrived;
}
