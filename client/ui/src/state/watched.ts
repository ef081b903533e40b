// The rooms and threads whose latest message is in view, by key. Their new messages don't count as unread.

import { useStarling } from "@starling/client/react";
import { createStore, type Store, useStore } from "./store.js";

type Keys = Store<readonly string[]>;

/** A store is a property of the client, because each file of the elements has its own copy of this module. */
function storeOf(client: object, name: string, initial?: Keys): Keys {
  const key = Symbol.for(`starling.${name}`);
  if (!(key in client)) Object.defineProperty(client, key, { value: initial ?? createStore([]) });
  return Reflect.get(client, key) as Keys;
}

export const watchedOf = (client: object) => storeOf(client, "watched");

/** It also has those that are not being marked as read. */
export const inViewOf = (client: object) => storeOf(client, "inView");

/** Gives a new client the stores of another, so that badges and sounds know what a chat on that new client shows. */
export function shareWatched(from: object, to: object): void {
  for (const name of ["watched", "inView"]) storeOf(to, name, storeOf(from, name));
}

export const useWatched = () => useStore(watchedOf(useStarling()));
