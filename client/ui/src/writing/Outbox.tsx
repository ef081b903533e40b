// Finishes what a person has sent, wherever they go meanwhile.

import { useEffect, useState } from "react";
import type { ChatMessage, Place } from "../options.js";
import { keyOf, useSession } from "../state/session.js";
import { enlist, useStore } from "../state/store.js";
import { useOrderedMessages, type Writer } from "./sending.js";

/** The failed messages of a room or thread that is not on the page. */
export interface Problem {
  place: Place;
  failed: readonly ChatMessage[];
  /** Whether the member is no longer in the room. */
  isRefused: boolean;
  writer: Writer;
}

/** Sends the messages of the places that are not on the page. Of several outboxes, the first does. */
export function Outbox() {
  const session = useSession();
  const [self] = useState({});
  useEffect(() => enlist(session.outboxes, self), [session, self]);
  const [[first], unsent, shown] = [useStore(session.outboxes), useStore(session.unsent), useStore(session.shown)];
  if (first !== self) return null;
  const places = new Map(unsent.map((place) => [keyOf(place), place]));
  return [...places].map(([key, place]) => !shown.includes(key) && <Sender key={key} place={place} />);
}

function Sender({ place }: { place: Place }) {
  const { problems } = useSession();
  const { items, state, room } = useOrderedMessages(place.channel, { thread: place.thread, related: 0 });
  useEffect(() => {
    const failed = items.filter(({ status }) => status === "failed");
    if (failed.length === 0) return undefined;
    return enlist(problems, { place, failed, isRefused: state === "refused", writer: room });
  }, [problems, place, items, state, room]);
  return null;
}
