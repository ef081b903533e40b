// Whether the member can be looking at the app. Only then is anything marked as read.

import { shared } from "./shared.js";

/** Other builds read it, so it is frozen: see follower/contract.ts. */
export interface Front {
  /** What the app has said, if anything. */
  said?: boolean | undefined;
  readonly listeners: Set<() => void>;
}

export const frontOf = (client: object): Front => shared(client, "front", (): Front => ({ listeners: new Set() }));

export const isHidden = () => typeof document !== "undefined" && document.hidden;

/** Calls changed when the page is hidden or shown. Returns a function that stops it. */
export function onVisibility(changed: () => void): () => void {
  globalThis.addEventListener?.("visibilitychange", changed);
  return () => globalThis.removeEventListener?.("visibilitychange", changed);
}

/** Returns the outermost page, because a frame only has the focus after a click into it. */
function topPage(): Document | undefined {
  try {
    return globalThis.top?.document;
  } catch {
    return undefined; // It has another origin, so a frame can't tell.
  }
}

/** Reports whether the page is visible, and the app has said that it is in front, or else its window has the focus. */
export const isInFront = (client: object): boolean =>
  !isHidden() && (frontOf(client).said ?? topPage()?.hasFocus() ?? true);

export function setInFront(client: object, said: boolean | undefined): void {
  const front = frontOf(client);
  front.said = said;
  for (const changed of front.listeners) changed();
}

/** Calls changed when `isInFront` may have changed. Returns a function that stops it. */
export function onFront(client: object, changed: () => void): () => void {
  const { listeners } = frontOf(client);
  const ends = [onVisibility(changed), () => listeners.delete(changed)];
  listeners.add(changed);
  const top = topPage()?.defaultView;
  for (const target of top ? [top, window] : []) {
    for (const type of ["focus", "blur"]) {
      target.addEventListener(type, changed);
      ends.push(() => target.removeEventListener(type, changed));
    }
  }
  return () => ends.forEach((end) => end());
}
