// Finds the first unread message among those of a list.

import type { Events } from "./events.js";
import type { Item } from "./item.js";
import type { Pages } from "./pages.js";
import type { Mark } from "./reading.js";

/** Whether an item of a list is unread if it follows the mark. */
export const mayBeUnread = ({ own, deleted }: Item): boolean => !own && !deleted;

/** Returns the index of the row at which the unread messages begin, unless they may begin elsewhere. */
export function startOf({ _until: until, _first: first }: Mark, events: Events, pages: Pages): number | undefined {
  const afterRead = events._indexOf(until) + 1;
  if (afterRead > 0) return afterRead;
  const index = events._indexOf(first);
  if (index >= 0) return index;
  const at = events._get(until)?.ts;
  const count = at === undefined ? 0 : events._rows.findLastIndex(({ ts }) => ts <= at) + 1;
  return count || (pages._more || pages._latest || pages._newest ? undefined : 0);
}

/** Returns its mid, if that is known. items are what the list shows. */
export function firstUnreadOf(mark: Mark, events: Events, pages: Pages, items: readonly Item[]): string | undefined {
  const start = startOf(mark, events, pages);
  if (start === undefined) return pages._newest || items.length === 0 ? undefined : mark._first;
  const { mid } = events._rows[start] ?? {};
  const index = mid ? items.findLastIndex((item) => item.mid === mid) : items.length;
  const first = items.find((item, i) => i >= index && mayBeUnread(item))?.mid;
  // The list may drop it later. After an absence, a gateway can name it before the page arrives.
  if (first || events._get(mark._first)) mark._first = first;
  return first;
}
