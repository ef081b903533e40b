// The rooms and threads whose latest message is in view, by key. Their new messages don't count as unread.

import { useStarling } from "@starling/client/react";
import { createStore, type Store, useStore } from "./store.js";

/** A store is a property of the client, because each file of the elements has its own copy of this module. */
function storeOf(client: object, name: string): Store<readonly string[]> {
  const key = Symbol.for(`starling.${name}`);
  if (!(key in client)) Object.defineProperty(client, key, { value: createStore([]) });
  return Reflect.get(client, key) as Store<readonly string[]>;
}

export const watchedOf = (client: object) => storeOf(client, "watched");

/** It also has those that are not being marked as read. */
export const inViewOf = (client: object) => storeOf(client, "inView");

export const useWatched = () => useStore(watchedOf(useStarling()));
