// Turns the items of a turn, and the chunks that pass as signals, into the stream that the SDK expects.

import type { UIMessageChunk } from "ai";
import { defaultIdOf, type TurnPayload } from "./payload.js";
import { fieldsOf, isTransient, slotOf, unpacker } from "../base/pack.js";

/** A chunk that is no item. It comes after `at` items, and may arrive more than once. */
export interface Passing {
  number: number;
  at: number;
  chunk: unknown;
}

/** Makes one string of neighboring ones, because the SDK copies the message for each chunk. */
function joined(items: readonly unknown[]): unknown[] {
  const list: unknown[] = [];
  for (const item of items) {
    const last = list.at(-1);
    if (typeof item === "string" && typeof last === "string") list[list.length - 1] = last + item;
    else list.push(item);
  }
  return list;
}

export class Feed {
  readonly stream: ReadableStream<UIMessageChunk>;
  #controller: ReadableStreamDefaultController<UIMessageChunk> | undefined;
  /** Whether `error` chunks are passed on. The SDK reads nothing after one. */
  #withErrors: boolean;
  #turn: TurnPayload;
  #unpack = unpacker();
  /** The number of items that were read while the turn was open. */
  #length = 0;
  /** The same in characters and other chunks, without those that the ended turn may lack. */
  #progress = 0;
  /** The latest version of each part that can be replaced, by slot. */
  #versions = new Map<string, unknown>();
  #passing: Passing[] = [];
  #passed = new Set<number>();
  /** The id of the answer, once it has begun. */
  #id: string | undefined;
  #hasStarted = false;
  /** Whether strings are being added to a part of their own. */
  #inText = false;

  constructor(turn: TurnPayload, withErrors: boolean) {
    this.#turn = turn;
    this.#withErrors = withErrors;
    this.stream = new ReadableStream({
      start: (controller) => { this.#controller = controller; },
      cancel: () => { this.#controller = undefined; },
    });
  }

  /** Adds the chunks of a signal as soon as it is their turn. */
  pass(chunks: readonly Passing[]): void {
    // An item may have replaced a version that is late.
    const isDue = ({ at, chunk }: Passing) => at >= this.#length || isTransient(chunk);
    for (const passing of chunks.filter(isDue)) {
      if (!this.#passed.has(passing.number)) this.#passing.push(passing);
      this.#passed.add(passing.number);
    }
    this.grow(this.#turn);
  }

  /** Adds the new items of an open turn. */
  grow(turn: TurnPayload): void {
    this.#turn = turn;
    for (const { at, chunk } of this.#passing.filter((passing) => passing.at <= turn.items.length)) {
      this.#readUntil(at);
      this.#passing.shift();
      if (isTransient(chunk)) this.#send(chunk); // not all devices get it, so it must not decide the id
      else this.#add(chunk);
    }
    this.#readUntil(turn.items.length);
  }

  /** Adds what an ended turn has beyond the chunks so far, and closes the stream. */
  end({ items }: TurnPayload, errorText?: string): void {
    if (!this.#controller) return;
    for (const { chunk } of this.#passing.splice(0)) if (isTransient(chunk)) this.#send(chunk);
    const known = new Map(this.#versions);
    const latest = new Map(items.map((item) => [slotOf(item), item]));
    let skip = this.#progress;
    this.#unpack = unpacker();
    for (const item of joined(items)) {
      const slot = slotOf(item);
      if (slot !== undefined) {
        this.#unpack(item);
        const isNewer = item === latest.get(slot) && JSON.stringify(item) !== JSON.stringify(known.get(slot));
        if (!known.has(slot) || isNewer) this.#add(item);
      } else if (typeof item === "string") {
        if (item.length > skip) this.#add(this.#unpack(item.slice(skip))[0]);
        skip = Math.max(0, skip - item.length);
      } else {
        for (const chunk of this.#unpack(item)) {
          if (skip === 0) this.#add(chunk);
          else skip -= 1;
        }
      }
    }
    this.#begin(undefined);
    this.#setInText(false);
    if (errorText !== undefined) this.#add({ type: "error", errorText });
    this.close();
  }

  close(): void {
    this.#controller?.close();
    this.#controller = undefined;
  }

  #readUntil(length: number): void {
    for (const item of joined(this.#turn.items.slice(this.#length, length))) {
      for (const chunk of this.#unpack(item)) {
        if (slotOf(item) === undefined) this.#progress += typeof item === "string" ? item.length : 1;
        this.#add(chunk);
      }
    }
    this.#length = Math.max(this.#length, length);
  }

  #add(chunk: unknown): void {
    const { type } = fieldsOf(chunk);
    this.#begin(chunk);
    if (typeof chunk === "string") {
      this.#setInText(true);
      this.#send({ type: "text-delta", id: this.#turn.request, delta: chunk });
      return;
    }
    if (typeof type !== "string" || (type === "error" && !this.#withErrors)) return;
    const slot = slotOf(chunk);
    const isUpdate = slot !== undefined && (this.#versions.has(slot) || !type.startsWith("data-"));
    // Pages render each part as Markdown of its own, so only a new part may split a text.
    if (!isUpdate && !isTransient(chunk) && type !== "message-metadata") this.#setInText(false);
    if (slot !== undefined) this.#versions.set(slot, chunk);
    // The SDK keeps a data chunk as its part, and changes it later.
    this.#send({ ...fieldsOf(chunk), ...(type === "start" && { messageId: this.#id }) });
  }

  /** Decides the answer's id with its first `start` chunk. All devices must agree, because later turns name it. */
  #begin(chunk: unknown): void {
    const { type, messageId } = fieldsOf(chunk);
    if (this.#hasStarted || (this.#id !== undefined && type !== "start")) return;
    this.#hasStarted = type === "start";
    const { message } = this.#turn;
    const given = type === "start" && typeof messageId === "string" ? messageId : defaultIdOf(this.#turn);
    this.#id = message.role === "assistant" ? message.id : given;
    if (type !== "start") this.#send({ type: "start", messageId: this.#id });
  }

  #setInText(inText: boolean): void {
    if (inText !== this.#inText) this.#send({ type: inText ? "text-start" : "text-end", id: this.#turn.request });
    this.#inText = inText;
  }

  #send(chunk: unknown): void {
    this.#controller?.enqueue(chunk as UIMessageChunk);
  }
}
