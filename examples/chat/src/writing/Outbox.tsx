// Finishes what a person has sent, wherever they go meanwhile. A message can wait for its files, or
// for the connection.

import { type UsedMessages, useMessages, useStatus } from "@starling/client/react";
import { useEffect } from "react";
import { type Chat, summaryOf } from "../../shared/events";
import { linkTo, linkToMessage, type Place } from "../../shared/links";
import type { ChatItem } from "../messages/lists";
import { serverTime } from "../state/chat";
import { me, useDirectory } from "../state/directory";
import { createStore, useStore } from "../state/store";
import { outcomeOf, useFailedChanges } from "./changes";
import { draftFor, sendIfReady } from "./drafts";

/** How many of a room's latest events are searched for a message whose answer was lost. */
const SEARCHED = 500;
/** How far the clocks of the backend and the gateways may differ. */
const SKEW_MS = 60_000;

/** The rooms and threads that have unsent messages. Like these, the list survives a reload. */
const NAME = `unsent ${me?.id}`;
const places = createStore(JSON.parse(sessionStorage.getItem(NAME) ?? "[]") as Place[]);
places.subscribe(() => sessionStorage.setItem(NAME, JSON.stringify(places.get())));

/** Takes care of the rooms and threads that are not open, and links to what has failed. */
export function Outbox({ open, onOpen }: { open: Place; onOpen: () => void }) {
  const { room } = useDirectory();
  const closed = useStore(places)
    .filter(({ channel, thread }) => channel !== open.channel || (thread && thread !== open.thread) || !room(channel));
  const failed = useFailedChanges().filter(({ channel }) => room(channel));
  return (
    <>
      {closed.map((place) => <Unsent key={linkTo(place)} place={place} onOpen={onOpen} />)}
      {failed.map((change) => (
        <a key={change.mid} className="unsent" href={linkToMessage(change.channel, change)} onClick={onOpen}>
          <span role="alert">{outcomeOf(change)} in <bdi>{room(change.channel)?.title}</bdi></span>
        </a>
      ))}
    </>
  );
}

function Unsent({ place, onOpen }: { place: Place; onOpen: () => void }) {
  const list = useMessages<Chat>(place.channel, { thread: place.thread, types: ["message"], related: 0 });
  const title = useDirectory().room(place.channel)?.title;
  const hasFailedUpload = useOutbox(list, place);
  // The room can't show these any more, so their texts are here to copy.
  const stranded = list.state === "refused" ? list.items.filter(({ mid }) => !mid) : [];
  if (stranded.length > 0) {
    return (
      <div className="unsent">
        <p role="alert">Not sent, because you are no longer in the room:</p>
        <blockquote dir="auto">{stranded.map(summaryOf).join("\n")}</blockquote>
        <button className="link" onClick={() => stranded.forEach((item) => list.discard(item))}>Discard</button>
      </div>
    );
  }
  if (!hasFailedUpload && !list.items.some(({ status }) => status === "failed")) return null;
  return (
    <a className="unsent" href={linkTo(place)} onClick={onOpen}>
      <span role="alert">Not sent in <bdi>{title}</bdi></span>
    </a>
  );
}

/** Sends what waits in a room or thread. Returns whether a failed upload holds a message back. */
export function useOutbox(list: UsedMessages<Chat>, place: Place): boolean {
  const draft = draftFor(place.thread ?? place.channel);
  const { uploads, isWaiting = false } = useStore(draft);
  useEffect(() => sendIfReady(draft, (content) => list.send("message", content)));

  // The client gives up after 100 seconds, because gateways then no longer recognize a repetition.
  const isOnline = useStatus().phase === "online" && list.state === "joined";
  const expired = list.items.filter(({ error }) => error?.code === "timeout");
  useEffect(() => {
    if (isOnline && expired.length > 0) sendAgain(list, expired).catch(console.warn);
  }, [isOnline, expired.map(({ key }) => key).join()]);

  const hasUnsent = (isWaiting && list.state !== "refused") || list.items.some(({ mid }) => !mid);
  // Messages from before a reload appear once the list has loaded.
  const isKnown = hasUnsent || list.state === "refused" || (list.state === "joined" && !list.loading);
  useEffect(() => {
    const others = places.get().filter((other) => linkTo(other) !== linkTo(place));
    if (isKnown) places.set(hasUnsent ? [...others, place] : others);
  }, [isKnown, hasUnsent]);

  return isWaiting && uploads.some(({ error }) => error);
}

/** Repeats the messages that the room certainly lacks. The user decides about the others. */
async function sendAgain(list: UsedMessages<Chat>, expired: ChatItem[]): Promise<void> {
  const page = await list.channel?.history({ limit: SEARCHED, deleted: true });
  if (!page) return;
  for (const item of expired) {
    const since = serverTime(item.ts) - SKEW_MS;
    const isCovered = !page.more || (page.messages[0]?.ts ?? Infinity) < since;
    const candidates = page.messages.filter(({ type, from, ts, about }) => (
      type === item.type && from === me?.id && ts >= since && about === item.about));
    // Another device may have edited or deleted it since.
    const mayHaveArrived = candidates.some(({ payload, rev, deleted }) => (
      deleted || rev || JSON.stringify(payload) === JSON.stringify(item.payload)));
    if (isCovered && !mayHaveArrived) list.retry(item);
  }
}
