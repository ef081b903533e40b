// The rooms and threads whose latest message is in view, by key. Their new messages don't count as unread.

import { useStarling } from "@starling/client/react";
import { createStore, type Store, useStore } from "./store.js";

const KEY = Symbol.for("starling.watched");

/** The store is a property of the client, because each file of the elements has its own copy of this module. */
export function watchedOf(client: object): Store<readonly string[]> {
  if (!(KEY in client)) Object.defineProperty(client, KEY, { value: createStore([]) });
  return Reflect.get(client, KEY) as Store<readonly string[]>;
}

export const useWatched = () => useStore(watchedOf(useStarling()));
