// Quotes a message that a finger pulls towards the end of its line.

import { type RefObject, useEffect } from "react";
import { closest } from "../parts/dom.js";
import { useStable } from "../state/context.js";

/** After this distance, a move is either a swipe or scrolling. */
const SLOP_PX = 12;
const SWIPE_PX = 56;
/** These use sideways moves themselves. */
const SLIDING = ".st-pre, .st-table, .st-media, .st-editor, dialog";

/** Calls onSwipe with the mid of a message within an element, if it has `data-quotable`. */
export function useSwipe(ref: RefObject<HTMLElement | null>, onSwipe: (mid: string | undefined) => void): void {
  const swiped = useStable(onSwipe);
  useEffect(() => {
    let row: HTMLElement | undefined;
    let [x, y, pulled] = [0, 0, 0];

    function end(event?: TouchEvent) {
      if (!row) return;
      row.style.translate = "";
      if (event?.type === "touchend" && pulled >= SWIPE_PX) swiped(row.dataset.mid);
      row = undefined;
    }

    function start({ target, touches }: TouchEvent) {
      end();
      const [touch, second] = touches;
      if (!touch || second || closest(target, SLIDING)) return;
      row = closest(target, "[data-quotable=true]");
      [x, y, pulled] = [touch.clientX, touch.clientY, 0];
    }

    function move({ touches: [touch] }: TouchEvent) {
      if (!row || !touch) return;
      const sign = getComputedStyle(row).direction === "rtl" ? -1 : 1;
      const [along, across] = [(touch.clientX - x) * sign, Math.abs(touch.clientY - y)];
      if (!pulled && Math.max(Math.abs(along), across) < SLOP_PX) return;
      if (!pulled && along < 2 * across) return end();
      pulled = Math.max(1, Math.min(along, SWIPE_PX));
      row.style.translate = `${pulled * sign}px`;
    }

    const controller = new AbortController();
    const options = { passive: true, signal: controller.signal };
    ref.current?.addEventListener("touchstart", start, options);
    ref.current?.addEventListener("touchmove", move, options);
    ref.current?.addEventListener("touchend", end, options);
    ref.current?.addEventListener("touchcancel", end, options);
    return () => controller.abort();
  }, [ref, swiped]);
}
