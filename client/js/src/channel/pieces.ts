// Puts the pieces of a channel's open messages in order. They can repeat, overlap, and overtake each
// other and their message.

import type { Appended, OpenPayload, Published } from "../base/types.js";

/** How long pieces wait for their message, which may be older than the join. */
const WAIT_MS = 1_000;
// Any publisher can pretend to open a message.
const MAX_OPEN = 1_000;

interface Open {
  /** By index, with holes. */
  _items: unknown[];
  /** The index of the next item to emit. Undefined while `_timer` waits for the message. */
  _next?: number;
  _timer?: ReturnType<typeof setTimeout>;
}

/** Whether a payload is that of an open message, unless it was edited. */
export function isOpen(payload: unknown): payload is OpenPayload {
  const { state, items } = (payload ?? {}) as Partial<OpenPayload>;
  return state === "open" && Array.isArray(items);
}

/** Returns a message with the items of a piece, or the same one if it needs none of them. */
export function grow<M extends { readonly payload: unknown; readonly rev?: number }>(message: M, piece: Appended): M {
  const { payload, rev } = message;
  if (rev || !isOpen(payload) || piece.at > payload.items.length) return message;
  const more = piece.items.slice(payload.items.length - piece.at);
  return more.length > 0 ? { ...message, payload: { ...payload, items: [...payload.items, ...more] } } : message;
}

/** Ends a message that gateways no longer have as lost, if it is open. Otherwise returns the same one. */
export function abandon<M extends { readonly payload: unknown; readonly rev?: number }>(message: M): M {
  const { payload, rev } = message;
  return rev || !isOpen(payload) ? message : { ...message, payload: { ...payload, state: "lost" } };
}

export class Pieces {
  #open = new Map<string, Open>();
  #emit: (piece: Appended) => void;

  constructor(emit: (piece: Appended) => void) {
    this.#emit = emit;
  }

  /** Emits a piece's items as soon as it is their turn. */
  _add({ mid, at, items }: Appended): void {
    const open = this.#store(mid, at, items);
    if (open._next !== undefined) this.#flush(mid, open, open._next);
    else open._timer ??= setTimeout(() => this.#flush(mid, open, +(Object.keys(open._items)[0] ?? 0)), WAIT_MS);
  }

  /** Gives an open message, from an event or a page, all items so far. Later ones are emitted. */
  _note({ mid, rev, payload }: Pick<Published, "payload"> & Partial<Published>): void {
    if (!mid || rev || !isOpen(payload)) return;
    const open = this.#store(mid, 0, payload.items);
    const end = endOf(open, 0);
    Object.assign(payload, { items: open._items.slice(0, end) });
    this.#flush(mid, open, open._next ?? end);
  }

  /** Forgets a message, and reports whether it was open. */
  _end(mid: string): boolean {
    clearTimeout(this.#open.get(mid)?._timer);
    return this.#open.delete(mid);
  }

  /** Stops waiting for pieces, because they may be lost. */
  _clear(): void {
    for (const mid of this.#open.keys()) this._end(mid);
  }

  #store(mid: string, at: number, items: readonly unknown[]): Open {
    if (this.#open.size >= MAX_OPEN) this._clear();
    const open = this.#open.get(mid) ?? { _items: [] };
    this.#open.set(mid, open);
    for (const item of items) open._items[at++] = item;
    return open;
  }

  #flush(mid: string, open: Open, at: number): void {
    clearTimeout(open._timer);
    open._next = endOf(open, at);
    if (open._next > at) this.#emit({ mid, at, items: open._items.slice(at, open._next) });
  }
}

/** Returns the first hole from an index on. */
function endOf({ _items }: Open, index: number): number {
  while (index in _items) index += 1;
  return index;
}
