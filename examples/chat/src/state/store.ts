import { useSyncExternalStore } from "react";

export interface Store<T> {
  get(this: void): T;
  set(this: void, value: T): void;
  subscribe(this: void, listener: () => void): () => void;
}

/** Holds a value that outlives components. */
export function createStore<T>(initial: T): Store<T> {
  let value = initial;
  const listeners = new Set<() => void>();
  return {
    get: () => value,
    set(next) {
      value = next;
      for (const listener of listeners) listener();
    },
    subscribe(listener) {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
  };
}

/** Holds a list that also survives a reload of this tab. */
export function createSavedList<T>(name: string): Store<readonly T[]> {
  const store = createStore(JSON.parse(sessionStorage.getItem(name) ?? "[]") as readonly T[]);
  store.subscribe(() => {
    try {
      sessionStorage.setItem(name, JSON.stringify(store.get()));
    } catch {
      sessionStorage.removeItem(name); // The storage is full, and an older list would be wrong.
    }
  });
  return store;
}

export function useStore<T>({ subscribe, get }: Store<T>): T {
  return useSyncExternalStore(subscribe, get);
}
