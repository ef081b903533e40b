// Chooses the rows that are in the document: those around the reader. They are added a few in each
// frame, so that neither a long list nor a new page blocks a slow phone.

import { indexOf, type Row } from "./rows.js";

const FIRST_ROWS = 16;
const STEP = 4;
const [MIN_ROWS, MAX_ROWS] = [50, 64];
/** How many heights of the frame are ready above and below it. */
const AHEAD = 1.5;

/** The index of the first row, and of the one after the last. */
export type Span = [start: number, end: number];

/** Names a span in a way that survives changes of the rows. */
export interface Range {
  /** The keys of the first and the last row. */
  first?: string;
  last?: string;
  /** Where those were. They usually still are, and a long list is slow to search. */
  span?: Span;
  /** Whether the reader is at the end, so that new messages are added. */
  follows: boolean;
}

/** Where the reader is. Distances are in heights of the frame. */
export interface View {
  /** How far the rows in the document reach beyond the frame. */
  above: number;
  below: number;
  /** Whether the reader sees the end of the latest message. */
  follows: boolean;
  /** Returns how far below the frame's top the nth row in the document begins. */
  distanceTo: (n: number) => number;
}

export function rangeOf(rows: readonly Row[], [start, end]: Span, follows: boolean): Range {
  const span: Span = [Math.max(0, start), Math.min(rows.length, end)];
  return { first: rows[span[0]]?.key, last: rows[span[1] - 1]?.key, span, follows };
}

/** Returns the rows to show: those around the index `target`, or else those of a range. */
export function locate(rows: readonly Row[], range: Range, target: number): Span {
  const { length } = rows;
  if (target >= 0) return [Math.max(0, target - FIRST_ROWS), Math.min(length, target + FIRST_ROWS)];
  const [oldStart = -1, oldEnd = 0] = range.span ?? [];
  const find = (key: string | undefined, i: number) => (key && rows[i]?.key === key ? i : indexOf(rows, "key", key));
  const start = find(range.first, oldStart);
  // A row vanishes when it leaves the queue, or is discarded.
  const end = find(range.last, oldEnd - 1) + 1 || (start < 0 ? 0 : start + MAX_ROWS);
  const isLost = end === 0 || start >= end || (range.follows && length - end > 2 * FIRST_ROWS);
  if (isLost) return [Math.max(0, length - FIRST_ROWS), length];
  // The oldest row can lose its day and its author to older ones. Without them, the list would shrink.
  const from = oldStart === 0 ? start - STEP : start;
  return [Math.max(0, start < 0 ? end - MAX_ROWS : from), Math.min(length, range.follows ? end + STEP : end)];
}

/** Returns the span for the next frame. `canGrow` says whether there are rows to add at its end. */
export function advance([start, end]: Span, { above, below, distanceTo }: View, canGrow: boolean): Span {
  const count = end - start;
  let [from, to] = [start, end];
  if (canGrow && (below < AHEAD || count < MIN_ROWS)) to += STEP;
  else if (above < AHEAD || count < MIN_ROWS) from -= STEP;
  if (count > MAX_ROWS) {
    // Only rows that are far away are removed, or they would be added again.
    if (distanceTo(3 * STEP) < -AHEAD) from = start + 3 * STEP;
    if (distanceTo(count - 3 * STEP) > 1 + AHEAD) to = end - 3 * STEP;
  }
  return [from, to];
}

/** Reports whether the reader is about to need older messages than those that are loaded. */
export function isNearOldest([start]: Span, { above, follows }: View): boolean {
  return follows ? start === 0 && above < 0.5 : start < FIRST_ROWS && above < 2 * AHEAD;
}

/** Reports whether a list that has just opened has got all its rows. */
export const isFilled = ([start, end]: Span) => start === 0 || end - start >= MIN_ROWS;
