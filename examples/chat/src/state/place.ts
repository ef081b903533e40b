// Where the user is: at which address, and whether they can see the page.

import { useMemo, useSyncExternalStore } from "react";
import { GENERAL } from "../../shared/events";
import { linkTo, type Place, ROOMS } from "../../shared/links";

const listenTo = (type: string) => (listener: () => void) => {
  addEventListener(type, listener);
  return () => removeEventListener(type, listener);
};
const [onHashChange, onVisibilityChange] = [listenTo("hashchange"), listenTo("visibilitychange")];

export function usePlace(): Place | null {
  const hash = useSyncExternalStore(onHashChange, () => location.hash);
  return useMemo(() => placeOf(hash), [hash]);
}

function placeOf(hash: string): Place | null {
  const [channel, query] = hash.slice(1).split("?");
  if (channel === ROOMS) return null;
  const { message, thread, reply } = Object.fromEntries(new URLSearchParams(query));
  return { channel: channel || GENERAL, message, thread, reply };
}

export function goTo(place: Place | null): void {
  location.hash = linkTo(place ?? { channel: ROOMS });
}

export function usePageVisible(): boolean {
  return useSyncExternalStore(onVisibilityChange, () => !document.hidden);
}
