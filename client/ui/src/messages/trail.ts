// The way from quoted replies to their originals, and back.

import { useContext, useEffect, useState } from "react";
import type { ChatMessage, Place } from "../options.js";
import { NavigateContext, useStable } from "../state/context.js";
import type { List } from "../writing/sending.js";
import { placeOfMessage } from "./lists.js";

const HIGHLIGHT_MS = 3_000;

export type Trail = ReturnType<typeof useTrail>;

/** `load` makes the list begin at a message that it lacks. */
export function useTrail(list: List, place: Place, load: (mid: string) => void) {
  const navigate = useContext(NavigateContext);
  /** The replies to return to. One that is not sent yet has no mid. */
  const [replies, setReplies] = useState<readonly (string | undefined)[]>([]);
  /** Where the latest step has led. Each is a new object. */
  const [step, setStep] = useState<{ mid: string }>();
  useEffect(() => {
    const timer = step && setTimeout(() => setStep(undefined), HIGHLIGHT_MS);
    return () => clearTimeout(timer);
  }, [step]);

  function show(mid: string) {
    setStep({ mid });
    if (!list.items.some((item) => item.mid === mid)) load(mid);
  }

  const follow = useStable((reply: ChatMessage, original: { mid: string; about?: string }) => {
    // Only other clients quote across the border of a thread.
    if (original.about !== place.thread) return navigate?.(placeOfMessage(place.channel, original));
    setReplies([...replies, reply.mid]);
    show(original.mid);
  });

  const last = replies.at(-1);
  function goBack(mid: string) {
    setReplies(replies.slice(0, -1));
    show(mid);
  }

  return { step, follow, back: last ? () => goBack(last) : undefined, end: () => replies.length > 0 && setReplies([]) };
}
