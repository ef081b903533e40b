// Chooses the rows that are in the document: those around the reader. They are added a few in each
// frame, so that neither a long list nor a new page blocks a slow phone.

import { type RefObject, startTransition, useEffect, useRef, useState } from "react";
import type { ChatMessage } from "../options.js";
import { useLayout, useStable } from "../state/context.js";
import type { List } from "../writing/sending.js";
import { isAtEnd } from "./Scroller.js";

const FIRST_ROWS = 16;
const STEP = 4;
const [MIN_ROWS, MAX_ROWS] = [50, 64];
/** How many heights of the frame are ready above and below it. */
const AHEAD = 1.5;

interface Range {
  /** The keys of the first and the last row. */
  first?: string;
  last?: string;
  /** Whether the first row was the oldest that is loaded. */
  isOldest?: boolean;
  /** Whether the reader is at the end, so that new messages are added. */
  follows: boolean;
}

/** Returns the index of the first row to show, and of the one after the last. */
function locate(rows: readonly ChatMessage[], range: Range, target: number): [start: number, end: number] {
  const { length } = rows;
  if (target >= 0) return [Math.max(0, target - FIRST_ROWS), Math.min(length, target + FIRST_ROWS)];
  const start = rows.findLastIndex(({ key }) => key === range.first);
  // A row vanishes when it leaves the queue, or is discarded.
  const end = rows.findLastIndex(({ key }) => key === range.last) + 1 || (start < 0 ? 0 : start + MAX_ROWS);
  const isLost = end === 0 || start >= end || (range.follows && length - end > 2 * FIRST_ROWS);
  if (isLost) return [Math.max(0, length - FIRST_ROWS), length];
  // That row can lose its day and its author to older ones. Without them, the list would shrink.
  const from = range.isOldest ? start - STEP : start;
  return [Math.max(0, start < 0 ? end - MAX_ROWS : from), Math.min(length, range.follows ? end + STEP : end)];
}

/** `target` is the mid of the message to begin at. */
export function useWindow(
  frame: RefObject<HTMLElement | null>, rows: readonly ChatMessage[], list: List, target: string | undefined,
) {
  const [range, setRange] = useState<Range>({ follows: true });
  const [sought, setSought] = useState(target);
  const [jumps, setJumps] = useState(0);
  const found = sought ? rows.findIndex(({ mid }) => mid === sought) : -1;
  const [start, end] = locate(rows, range, found);
  const hasLatest = (end === rows.length || (range.follows && found < 0)) && !list.newer;

  function show(from: number, to: number, follows: boolean) {
    const [first, last] = [rows[Math.max(0, from)]?.key, rows[Math.min(rows.length, to) - 1]?.key];
    const next = { first, last, isOldest: from <= 0, follows };
    if (JSON.stringify(next) === JSON.stringify(range)) return;
    // Rows out of view can wait, so React may render them in several tasks.
    if (follows || range.follows || found >= 0) setRange(next);
    else startTransition(() => setRange((now) => (now === range ? next : now)));
  }

  const adjust = useStable(() => {
    const element = frame.current;
    if (!element?.clientHeight) return;
    const below = -element.scrollTop / element.clientHeight;
    const above = element.scrollHeight / element.clientHeight - 1 - below;
    const isShort = end - start < MIN_ROWS;
    let [from, to] = [start, end];
    if (!hasLatest && end < rows.length && (below < AHEAD || isShort)) to += STEP;
    else if (above < AHEAD || isShort) from -= STEP;
    if (end - start > MAX_ROWS) {
      // Only rows that are far away are removed, or they would be added again.
      const shown = element.querySelectorAll(".st-message, .st-notice");
      const { top, height } = element.getBoundingClientRect();
      const screensTo = (i: number) => ((shown[i]?.getBoundingClientRect().top ?? top) - top) / height;
      if (screensTo(3 * STEP) < -AHEAD) from = start + 3 * STEP;
      if (screensTo(shown.length - 3 * STEP) > 1 + AHEAD) to = end - 3 * STEP;
    }
    const follows = hasLatest && isAtEnd(element);
    show(from, to, follows);

    if (!follows) list.keep();
    if (list.loading) return;
    const isNearOldest = follows ? start === 0 && above < 0.5 : start < FIRST_ROWS && above < 2 * AHEAD;
    if (isNearOldest && list.more) void list.loadOlder();
    if (end === rows.length && below < 0.5 && list.newer) void list.loadNewer();
  });

  const request = useRef(0);
  const adjustSoon = useStable(() => {
    cancelAnimationFrame(request.current);
    // Scroll events come before this callback in each frame, so they never put it off.
    request.current = requestAnimationFrame(adjust);
  });
  useEffect(() => () => cancelAnimationFrame(request.current), []);

  useLayout(() => {
    const row = found >= 0 && frame.current?.querySelector(`[data-mid="${CSS.escape(sought ?? "")}"]`);
    if (!row || !frame.current) return;
    // scrollIntoView would also scroll the app's page.
    const [view, { top, height }] = [frame.current.getBoundingClientRect(), row.getBoundingClientRect()];
    frame.current.scrollTop += top - view.top - Math.max(0, view.height - height) / 2;
    show(start, end, false);
    setSought(undefined);
  }, [found]);

  useLayout(() => {
    if (jumps > 0 && frame.current) frame.current.scrollTop = 0;
  }, [jumps]);

  function jumpToEnd() {
    setRange({ ...range, follows: true });
    setJumps(jumps + 1);
  }

  const isSettled = !list.loading && (start === 0 || end - start >= MIN_ROWS);
  return { start, end, hasLatest, follows: range.follows, isSettled, adjustSoon, jumpToEnd, seek: setSought };
}
