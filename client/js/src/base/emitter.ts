// Event listeners.

import type { Frame } from "./types.js";

type Listener = (...args: any[]) => void;

/**
 * An object with events. E has the type of each event.
 *
 * Its methods and getters are bound, because frameworks wrap objects in a Proxy, which cannot
 * access private fields.
 */
export class Emitter<E extends object> {
  #listeners = new Map<keyof E, Set<Listener>>();

  constructor() {
    let type = Object.getPrototypeOf(this);
    // The last one is that of all objects.
    for (let next; (next = Object.getPrototypeOf(type)); type = next) {
      for (const name of Reflect.ownKeys(type)) {
        const bound = Object.getOwnPropertyDescriptor(type, name)!;
        if (name === "constructor" || Object.getOwnPropertyDescriptor(this, name)) continue;
        for (const key of ["get", "set", "value"] as const) {
          if (typeof bound[key] === "function") bound[key] = bound[key].bind(this);
        }
        Object.defineProperty(this, name, bound);
      }
    }
  }

  /** Calls the listener for each event. Returns a function that removes the listener. */
  on<K extends keyof E>(type: K, listener: (event: E[K]) => void): () => void {
    const set = this.#listeners.get(type) ?? new Set();
    this.#listeners.set(type, set.add(listener));
    return () => {
      set.delete(listener);
    };
  }

  /** Omits clients and channels from JSON, for example when a store is saved. @internal */
  toJSON(): undefined {
    return undefined;
  }

  /**
   * Calls all listeners and returns whether there are any. If one throws, the others are still
   * called, and its error becomes an uncaught exception. @internal
   */
  _emit(type: keyof E, ...args: unknown[]): boolean {
    const listeners = [...(this.#listeners.get(type) ?? [])];
    for (const listener of listeners) {
      try {
        listener(...args);
      } catch (err) {
        queueMicrotask(() => {
          throw err;
        });
      }
    }
    return listeners.length > 0;
  }
}

// A replay has thousands of messages, which a slow connection may deliver later as well.
const MAX_MIDS = 10_000;

/** Receives applications' events. */
export class Receiver<E extends object> extends Emitter<E> {
  /** The latest message ids. During a move, both connections deliver each event. @internal */
  readonly _mids = new Set<string>();

  /** Remembers mid and reports whether it is new. @internal */
  _isNew(mid: string): boolean {
    const mids = this._mids;
    if (mids.has(mid)) return false;
    mids.add(mid);
    const [oldest] = mids;
    if (mids.size > MAX_MIDS) mids.delete(oldest!);
    return true;
  }

  /**
   * Emits a new event to the listeners for its type and for `*`. Duplicates without a mid cannot be
   * detected, so only the current connection delivers such events. @internal
   */
  _event(frame: Frame, isCurrent: boolean): void {
    if (frame.mid === undefined ? !isCurrent : !this._isNew(frame.mid)) return;
    for (const type of new Set([frame.type, "*"])) this._emit(type as keyof E, frame.payload, frame);
  }
}
