// Decides what a writer sends. Items are append-only, but the AI SDK replaces some chunks and drops
// others. These pass as signals, and the end replaces the items with what the SDK would keep.

import { Outcome } from "./outcome.js";
import type { Piece } from "./types.js";
import { fieldsOf, isTransient, packer, slotOf } from "../base/pack.js";

/** The characters of items that later versions may replace. Further versions are signals. */
const UPDATES_SIZE = 16 * 1024;
/** The characters in a request: even at three bytes each, they fit the default `apiRequestBytes`. */
const BATCH_SIZE = 256 * 1024;
/** The same for a signal, and the default `messageBytes`. */
const SIGNAL_SIZE = 20 * 1024;

/** A chunk as JSON, and the number of items that a reader needs to have got it. */
interface Entry {
  json: string;
  at: number;
}

/** A chunk that is no item. Its number tells readers whether they have had it. */
interface Passing extends Entry {
  number: number;
}

/** A part that later chunks replace. `passing` is its latest version, unless that is an item. */
interface Slot {
  kept: Entry;
  passing?: Passing;
}

/** Returns how many of some texts fit into a size: at least one, if there are any. */
function fitting(texts: readonly string[], size: number): number {
  let sum = 0;
  const over = texts.findIndex((text) => (sum += text.length + 1) > size);
  return over < 0 ? texts.length : Math.max(over, 1);
}

export class Contents {
  /** All items as JSON: gateways that have restarted need them again. */
  readonly items: string[] = [];
  /** The characters of the items, and of the chunks that wait for a signal. */
  size = 0;

  readonly #pack = packer();
  /** The first half of an emoji waits for the second, because gateways refuse lone surrogates. */
  #half = "";
  /** The items of the ended message, and the packed chunk that their last strings continue. */
  #kept: Entry[] = [];
  #keptHead: string | undefined;
  #needsFinal = false;
  readonly #slots = new Map<string, Slot>();
  #updatesSize = 0;
  /** The chunks that wait for a signal, by slot or number. */
  readonly #queue = new Map<string | number, Passing>();
  #numbers = 0;

  readonly #outcome = new Outcome();
  /** The last chunk with metadata, as JSON. The SDK can send the same one after each word. */
  #metadata: string | undefined;

  get hasSignal(): boolean {
    return this.#queue.size > 0;
  }

  add(chunk: unknown): void {
    const { type, preliminary, messageMetadata } = fieldsOf(chunk);
    const metadata = messageMetadata === undefined ? undefined : JSON.stringify(chunk);
    if (type === "message-metadata" && metadata !== undefined && metadata === this.#metadata) return;
    this.#metadata = metadata ?? this.#metadata;
    this.#outcome.note(chunk);
    const name = slotOf(chunk);
    if (type === "reset-step") this.#slots.clear();
    if (isTransient(chunk)) this.#pass(JSON.stringify(chunk));
    else if (name === undefined) this.#append(chunk);
    else if (!String(type).startsWith("data-") && preliminary !== true) this.#settle(name, chunk);
    else this.#update(name, chunk, preliminary === true);
  }

  /** Returns how the chunks end the message. If they were cut off, `abort` tells readers that it was no stop. */
  conclude(): NonNullable<Piece["end"]> {
    const { state, isClosed } = this.#outcome;
    if (state === "stopped" && !isClosed) this.add({ type: "abort" });
    return state;
  }

  /** Adds half an emoji whose other half has not come. */
  flush(): void {
    if (this.#half) this.#keep(this.#push("\ufffd"));
    this.#half = "";
  }

  /** Returns the items for the next request. Those behind a waiting signal must not overtake it. */
  batch(at: number): string[] {
    const [next] = this.#queue.values();
    const rest = this.items.slice(at, next?.at);
    return rest.slice(0, fitting(rest, BATCH_SIZE));
  }

  /** Removes the chunks for the next signal from the queue, and returns them as JSON. */
  takeSignal(): string[] {
    const queue = [...this.#queue];
    const taken = queue.slice(0, fitting(queue.map(([, { json }]) => json), SIGNAL_SIZE));
    for (const [key] of taken) this.#dequeue(key);
    return taken.map(([, { number, at, json }]) => `{"number":${number},"at":${at},"chunk":${json}}`);
  }

  /** Queues the versions that only signals have carried again, for readers that have come since. */
  repeat(): void {
    for (const [name, { passing }] of this.#slots) {
      if (passing && !this.#queue.has(name)) this.#enqueue(name, { ...passing, at: this.items.length });
    }
  }

  /** Returns what replaces a number of items in the ended message, or undefined if they can stay. */
  final(length: number): string[] | undefined {
    return this.#needsFinal ? this.#kept.filter(({ at }) => at <= length).map(({ json }) => json) : undefined;
  }

  /** Appends the latest versions instead, because a gateway has refused the final items. */
  forgoFinal(): void {
    for (const { passing } of this.#slots.values()) if (passing) this.items.push(passing.json);
    this.#needsFinal = false;
  }

  /** Drops everything after some items, because a gateway has refused it. */
  cut(length: number): void {
    this.items.length = length;
    this.#queue.clear();
  }

  #append(chunk: unknown): void {
    const items = this.#pack(chunk);
    if (items.length === 2) this.#appendHead(items.shift());
    const [item] = items;
    if (typeof item !== "string") {
      this.flush();
      this.#keep(this.#push(item));
      this.#keptHead = undefined;
      return;
    }
    const text = this.#half + item;
    this.#half = /[\ud800-\udbff]/.test(text.slice(-1)) ? text.slice(-1) : "";
    this.#keep(this.#push(text.slice(0, text.length - this.#half.length)));
  }

  /** Starts a packed chunk. The ended message does not repeat it where only an update came between. */
  #appendHead(head: unknown): void {
    const isRepeated = JSON.stringify(head) === this.#keptHead;
    if (!isRepeated) this.flush();
    this.#keptHead = this.#push(head);
    if (!isRepeated) this.#keep(this.#keptHead);
  }

  /** Adds a data part with an id, or a tool's preliminary output. */
  #update(name: string, chunk: unknown, isPreliminary: boolean): void {
    let slot = this.#slots.get(name);
    if (!slot && !isPreliminary) { // its first version gives the part its place
      this.#append(chunk);
      this.#slots.set(name, { kept: this.#kept.at(-1)! });
      return;
    }
    const json = JSON.stringify(chunk);
    this.#updatesSize += json.length;
    const passing = this.#updatesSize > UPDATES_SIZE ? this.#pass(json, name) : undefined;
    if (!passing) this.#pushVersion(chunk);
    this.#needsFinal ||= Boolean(slot ?? passing);
    slot ??= this.#newSlot(json);
    slot.kept.json = json;
    this.#slots.set(name, { kept: slot.kept, passing });
  }

  #newSlot(json: string): Slot {
    this.#pack(null); // in the ended message, this comes between packed chunks
    this.#keptHead = undefined;
    return { kept: this.#keep(json) };
  }

  /** Adds a tool's result, which replaces its preliminary output. */
  #settle(name: string, chunk: unknown): void {
    const slot = this.#slots.get(name);
    if (!slot) return this.#append(chunk);
    this.#slots.delete(name);
    this.#dequeue(name);
    slot.kept.json = this.#pushVersion(chunk);
    this.#needsFinal = true;
  }

  #pushVersion(chunk: unknown): string {
    this.#pack(null); // it ends a packed chunk
    return this.#push(chunk);
  }

  #push(item: unknown): string {
    const json = JSON.stringify(item) ?? "null";
    this.size += typeof item === "string" ? item.length : json.length;
    this.items.push(json);
    return json;
  }

  #keep(json: string): Entry {
    const entry = { json, at: this.items.length };
    this.#kept.push(entry);
    return entry;
  }

  /** Queues a chunk for a signal. It replaces one of the same slot that is still waiting. */
  #pass(json: string, slot?: string): Passing {
    const passing = { json, at: this.items.length, number: this.#numbers++ };
    this.#enqueue(slot ?? passing.number, passing);
    return passing;
  }

  #enqueue(key: string | number, passing: Passing): void {
    this.#dequeue(key);
    this.#queue.set(key, passing);
    this.size += passing.json.length;
  }

  #dequeue(key: string | number): void {
    this.size -= this.#queue.get(key)?.json.length ?? 0;
    this.#queue.delete(key);
  }
}
