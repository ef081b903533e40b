// Where the user is, according to the page's address.

import { useMemo, useSyncExternalStore } from "react";
import { GENERAL } from "../../shared/events";
import { linkTo, type Place, ROOMS } from "../../shared/links";

function onHashChange(listener: () => void): () => void {
  addEventListener("hashchange", listener);
  return () => removeEventListener("hashchange", listener);
}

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
