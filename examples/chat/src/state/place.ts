// Where the user is: at which address, and whether they can see the page.

import { useMemo, useSyncExternalStore } from "react";
import { GENERAL } from "../../shared/events";
import { linkTo, type Place } from "../../shared/links";

const listenTo = (type: string) => (listener: () => void) => {
  addEventListener(type, listener);
  return () => removeEventListener(type, listener);
};
const [onHashChange, onVisibilityChange] = [listenTo("hashchange"), listenTo("visibilitychange")];

export function usePlace(): Place {
  const hash = useSyncExternalStore(onHashChange, () => location.hash);
  return useMemo(() => placeOf(hash), [hash]);
}

function placeOf(hash: string): Place {
  const [channel, query] = hash.slice(1).split("?");
  const { message, thread, reply } = Object.fromEntries(new URLSearchParams(query));
  return { channel: channel || GENERAL, message, thread, reply };
}

export function goTo(place: Place): void {
  location.hash = linkTo(place);
}

export function usePageVisible(): boolean {
  return useSyncExternalStore(onVisibilityChange, () => !document.hidden);
}
