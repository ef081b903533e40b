import { useSyncExternalStore } from "react";

/** Holds a value that outlives components. */
export interface Store<T> {
  readonly initial: T;
  get(this: void): T;
  set(this: void, value: T): void;
  subscribe(this: void, listener: () => void): () => void;
}

export function createStore<T>(initial: T): Store<T> {
  let value = initial;
  const listeners = new Set<() => void>();
  return {
    initial,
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

export function useStore<T>(store: Store<T>): T {
  return useSelected(store, (value) => value);
}

/** Renders only if the selected part changes. `select` must not create an object. */
export function useSelected<T, S>({ subscribe, get, initial }: Store<T>, select: (value: T) => S): S {
  return useSyncExternalStore(subscribe, () => select(get()), () => select(initial));
}

/** Adds an entry to a list, and returns a function that removes it. */
export function enlist<T>(store: Store<readonly T[]>, entry: T): () => void {
  store.set([...store.get(), entry]);
  return () => store.set(store.get().toSpliced(store.get().indexOf(entry), 1));
}
