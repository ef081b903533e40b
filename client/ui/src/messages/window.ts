// Moves the rows in the document along with the reader, and loads the pages that they need.

import { type RefObject, startTransition, useEffect, useRef, useState } from "react";
import { useLayout, useStable } from "../state/context.js";
import type { List } from "../writing/sending.js";
import { advance, isFilled, isNearOldest, locate, type Range, rangeOf, type Span } from "./range.js";
import { indexOf, type Row } from "./rows.js";
import type { Scroller } from "./Scroller.js";

/** Deleted messages never fill the frame. So after this many in a row, only the reader loads more. */
const PATIENCE = 250;

/** A message to scroll to. */
interface Target {
  mid: string | undefined;
  takesFocus: boolean;
}

/** Begins at the target, or else at the end. */
export function useWindow(scroller: RefObject<Scroller | null>, rows: readonly Row[], list: List, target: Target) {
  const [range, setRange] = useState<Range>({ follows: true });
  const [sought, setSought] = useState<Target | undefined>(target);
  const [jumps, setJumps] = useState(0);
  const [patience, setPatience] = useState(PATIENCE);
  const found = indexOf(rows, "mid", sought?.mid);
  const span = locate(rows, range, found);
  const [start, end] = span;
  const hasLatest = (end === rows.length || (range.follows && found < 0)) && !list.newer;

  const isEndless = (row: Row | undefined) => (row?.run?.length ?? 0) >= patience;
  const pausesAbove = list.more && isEndless(rows[0]);
  const pausesBelow = list.newer && isEndless(rows.at(-1));

  function show(wanted: Span, follows: boolean) {
    const next = rangeOf(rows, wanted, follows);
    if (JSON.stringify(next) === JSON.stringify(range)) return;
    // Rows out of view can wait, so React may render them in several tasks.
    if (follows || range.follows || found >= 0) setRange(next);
    else startTransition(() => setRange((now) => (now === range ? next : now)));
  }

  const adjust = useStable(() => {
    const view = scroller.current?.look();
    if (!view) return;
    show(advance(span, view, !hasLatest && end < rows.length), view.follows);
    if (!view.follows) list.keep();
    // Loading renders the whole room again, which is too much for the task that paints this frame.
    setTimeout(loadPages);
  });

  const loadPages = useStable(() => {
    const view = !list.loading && scroller.current?.look();
    if (!view) return;
    if (list.more && !pausesAbove && isNearOldest(span, view)) void list.loadOlder();
    if (list.newer && !pausesBelow && end === rows.length && view.below < 0.5) void list.loadNewer();
  });

  const request = useRef(0);
  const adjustSoon = useStable(() => {
    cancelAnimationFrame(request.current);
    // Scroll events come before this callback in each frame, so they never put it off.
    request.current = requestAnimationFrame(adjust);
  });
  useEffect(() => () => cancelAnimationFrame(request.current), []);

  useLayout(() => {
    if (found < 0) return;
    scroller.current?.center(found - start, sought?.takesFocus);
    show(span, false);
    setSought(undefined);
  }, [found]);

  useLayout(() => {
    if (jumps > 0) scroller.current?.follow();
  }, [jumps]);

  function jumpToEnd() {
    setRange({ ...range, follows: true });
    setJumps(jumps + 1);
  }

  /** Returns a function that goes on loading, if that has stopped at a row. */
  function resumeAt(row: Row) {
    const isPaused = (pausesAbove && row === rows[0]) || (pausesBelow && row === rows.at(-1));
    return isPaused ? () => setPatience(4 * (row.run?.length ?? 0)) : undefined;
  }

  const isSettled = !list.loading && isFilled(span);
  const lacksTarget = sought?.mid !== undefined && found < 0 && list.state === "joined" && !list.loading;
  return {
    start, end, hasLatest, follows: range.follows, isSettled, lacksTarget, adjustSoon, jumpToEnd, seek: setSought,
    resumeAt,
  };
}
