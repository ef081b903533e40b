import type { UsedMessages } from "@starling/client/react";
import { useLayoutEffect, useRef } from "react";
import type { Chat } from "./events";

/**
 * Returns the props for the frame of a list. Its style keeps it at the end, and in place while older messages
 * load. This adds the rest: it shows the target and what the user sends, and stays in place for newer messages.
 */
export function useScrolling({ items, newer }: UsedMessages<Chat>, target: string | undefined) {
  const ref = useRef<HTMLDivElement>(null);
  const before = useRef({ items, newer, target, fromTop: 0 });

  function onScroll() {
    // The list is reversed: scrollTop is 0 at its end, and negative above.
    if (ref.current) before.current.fromTop = ref.current.scrollHeight + ref.current.scrollTop;
  }

  useLayoutEffect(() => {
    const [frame, last] = [ref.current, before.current];
    if (!frame) return;
    const shown = last.target && frame.querySelector("[data-target=true]");
    const sent = items.at(-1);
    if (shown) shown.scrollIntoView({ block: "center" });
    else if (sent?.status === "sending" && !sent.mid && sent.key !== last.items.at(-1)?.key) frame.scrollTop = 0;
    else if (last.newer && items[0]?.key === last.items[0]?.key) frame.scrollTop = last.fromTop - frame.scrollHeight;
    before.current = { items, newer, target: shown ? undefined : last.target, fromTop: 0 };
    onScroll();
  }, [items, newer]);

  return { ref, onScroll };
}
