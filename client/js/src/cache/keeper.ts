// Restores something from the cache of whoever signs in, and writes its changes back.

import { isInFront, onFront } from "../base/front.js";
import type { Starling } from "../connection/starling.js";
import { type Cache, cacheOf, hasStorage } from "./cache.js";

/** The shortest time between two writes. */
const PAUSE_MS = 1_000;

export interface Kept<T> {
  read(cache: Cache): Promise<T>;
  /** Gets the result of `read`, if its member is still there. */
  restore(stored: T): void;
  write(cache: Cache): void;
}

export interface Keeper {
  /** Writes at once, or after the pause. */
  changed(this: void): void;
  /** Ends the pause. */
  hurry(this: void): void;
  close(this: void): void;
}

const nothing = () => {};

export function keep<T>(client: Starling<object>, kept: Kept<T>): Keeper {
  if (!hasStorage(client)) return { changed: nothing, hurry: nothing, close: nothing };
  let cache: Cache | undefined;
  let timer: ReturnType<typeof setTimeout> | undefined;
  let [isDue, isOpen] = [false, true];
  const isCurrent = (own: Cache | undefined): own is Cache => isOpen && own !== undefined && own === cacheOf(client);

  function follow() {
    const own = cacheOf(client);
    if (!own || own === cache) return;
    cache = own;
    void kept.read(own).then((stored) => {
      if (isCurrent(own)) kept.restore(stored);
      else if (cache === own && isOpen) cache = undefined;
    });
  }

  function hurry() {
    clearTimeout(timer);
    timer = undefined;
    if (!isDue || !isCurrent(cache)) return;
    isDue = false;
    timer = setTimeout(hurry, PAUSE_MS);
    kept.write(cache);
  }

  const ends = [
    client.on("status", follow),
    // By then, the lists have forgotten the previous member.
    client.on("reset", () => void Promise.resolve().then(follow)),
    // An app in the background can be ended at any time.
    onFront(client, () => isInFront(client) || hurry()),
  ];
  follow();
  return {
    changed() {
      isDue = true;
      if (!timer) hurry();
    },
    hurry,
    close() {
      hurry();
      isOpen = false;
      clearTimeout(timer);
      for (const end of ends) end();
    },
  };
}
