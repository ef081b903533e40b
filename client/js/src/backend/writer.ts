// Writes an open message with short requests, one at a time.

import { Contents } from "./contents.js";
import { BackendError, invalid } from "./http.js";
import type { Appended, Piece, State } from "./types.js";
import { PASSING } from "../base/pack.js";
import { now } from "../base/platform.js";
import { backoff, sleep } from "../base/wait.js";

/** @internal */
export const INTERVAL_MS = 50;
const SILENCE_MS = 1_000;
/** The highest `messageBytes`. It bounds the memory of a source that is faster than the gateways. */
const MAX_SIZE = 16 * 1024 * 1024;

/** What a writer needs from its backend. Each function makes one attempt. @internal */
interface Link {
  leaseMs: number;
  intervalMs: number;
  append(body: string, timeoutMs: number): Promise<Appended>;
  publish(body: string, timeoutMs: number): Promise<unknown>;
}

/** A gateway answers 404 until it has heard of the message. */
const isRefusal = (err: unknown) => err instanceof BackendError && !err.temporary && err.status !== 404;

/** An open message, from `Backend.open`. Finish it with `pipe` or `end`. */
export class Writer {
  readonly mid: string;
  readonly #abort = new AbortController();
  /** Aborts when somebody stops the message, or it can't be written. Pass it to your model. */
  readonly signal: AbortSignal = this.#abort.signal;

  readonly #link: Link;
  readonly #contents = new Contents();
  #end: Piece["end"];
  #error: BackendError | undefined;
  /** When a gateway has last renewed the lease. */
  #accepted = now();
  #wake = (): void => {};
  readonly #finished: Promise<State>;

  /** @internal */
  constructor(mid: string, link: Link) {
    this.mid = mid;
    this.#link = link;
    this.#finished = this.#run();
    this.#finished.catch((err: unknown) => this.#abort.abort(err));
  }

  /** Adds a string or any other JSON, without waiting. Returns false if the message has ended. */
  add(chunk: unknown): boolean {
    if (this.#end || this.signal.aborted) return false;
    if (ArrayBuffer.isView(chunk)) throw invalid("a chunk must be JSON, not bytes: decode them first");
    this.#contents.add(chunk);
    if (this.#contents.size > MAX_SIZE) {
      this.#fail(new BackendError(413, { code: "too_large", detail: `the message is over ${MAX_SIZE} bytes` }));
    }
    this.#wake();
    return !this.#end;
  }

  /**
   * Sends the remaining items and ends the message. Returns its final state, which is "stopped" if
   * somebody was faster. Rejects if the message could not be written. The default state is "done",
   * unless chunks of the AI SDK report an error ("failed") or were cut off ("stopped").
   */
  end(state?: NonNullable<Piece["end"]>): Promise<State> {
    if (!this.#end) this.#contents.flush();
    this.#end ??= state ?? this.#contents.conclude();
    this.#wake();
    return this.#finished;
  }

  /** Adds all chunks of a stream, and ends. If the stream throws, so does this, and the state is "failed". */
  async pipe(source: AsyncIterable<unknown> | Iterable<unknown> | ReadableStream<unknown>): Promise<State> {
    const copy = async (): Promise<void> => {
      // Streams are iterable on servers, although not in all of TypeScript's libraries.
      for await (const chunk of source as AsyncIterable<unknown>) if (!this.add(chunk)) break;
    };
    try {
      await Promise.race([copy(), this.#finished]);
    } catch (err) {
      // A model throws when it is aborted.
      if (!this.signal.aborted) {
        this.#abort.abort(err);
        await this.end("failed").catch(() => {});
        throw err;
      }
    }
    return this.end();
  }

  #fail(err: BackendError): void {
    this.#error ??= err;
    this.#end = "failed";
    this.#abort.abort(err);
    this.#wake();
  }

  async #run(): Promise<State> {
    const contents = this.#contents;
    let at = 0;
    let repeated = now();
    for (;;) {
      await this.#wait(this.#accepted + SILENCE_MS, () => at < contents.items.length || contents.hasSignal);
      const started = now();
      if (started - repeated >= SILENCE_MS && !this.#end) {
        contents.repeat();
        repeated = started;
      }
      if (contents.hasSignal) await this.#signal(contents.takeSignal());
      const items = contents.batch(at);
      const end = at + items.length === contents.items.length && !contents.hasSignal ? this.#end : undefined;
      const final = end && contents.final(contents.items.length);
      try {
        const appended = await this.#append(at, items, end, final);
        if (appended.state !== "open") return await this.#finish(appended, end);
        at = Math.min(appended.length, contents.items.length);
        this.#accepted = now();
        await sleep(Math.max(0, started + INTERVAL_MS - now()));
        await this.#wait(started + this.#link.intervalMs);
      } catch (err) {
        if (!isRefusal(err) || err === this.#error || (end === "failed" && items.length === 0 && !final)) {
          throw this.#error ?? err;
        }
        if (final) {
          contents.forgoFinal();
        } else {
          contents.cut(at);
          this.#fail(err as BackendError);
        }
      }
    }
  }

  /** Publishes chunks that are no items. If they are too large, readers only miss a passing state. */
  async #signal(chunks: readonly string[]): Promise<void> {
    const payload = `{"mid":${JSON.stringify(this.mid)},"chunks":[${chunks.join()}]}`;
    const body = `{"type":"${PASSING}","store":false,"payload":${payload}}`;
    try {
      await this.#retry((timeoutMs) => this.#link.publish(body, timeoutMs));
    } catch (err) {
      if (!isRefusal(err)) throw this.#error ?? err;
    }
  }

  #append(at: number, items: readonly string[], end: Piece["end"], final?: readonly string[]): Promise<Appended> {
    const ending = `${end ? `,"end":"${end}"` : ""}${final ? `,"final":[${final.join()}]` : ""}`;
    const body = `{"at":${at},"items":[${items.join()}]${ending}}`;
    return this.#retry((timeoutMs) => this.#link.append(body, timeoutMs));
  }

  /** Repeats a request until it is answered, or the lease has expired. */
  async #retry<T>(attempt: (timeoutMs: number) => Promise<T>): Promise<T> {
    const { leaseMs } = this.#link;
    for (let failures = 0; ; failures++) {
      try {
        // A gateway that hangs must leave time to try others. One that lacks the others takes 2 s for an end.
        return await attempt(Math.min(Math.max(leaseMs / 3, 2_500), 5_000));
      } catch (err) {
        const left = this.#accepted + leaseMs - now();
        if (!(err instanceof BackendError) || isRefusal(err) || left <= 0) throw err;
        await sleep(Math.min(left, Math.max(err.retryAfterMs ?? 0, backoff(failures, INTERVAL_MS, 500))));
      }
    }
  }

  async #finish({ state, length }: Appended, requested: Piece["end"]): Promise<State> {
    if (this.#error) throw this.#error;
    const final = state === "stopped" && length > 0 ? this.#contents.final(length) : undefined;
    if (state !== requested) this.#abort.abort(new DOMException(`the message has ended as ${state}`, "AbortError"));
    // If this fails, the message keeps the items that it was stopped with.
    if (final) await this.#append(length, [], "stopped", final).catch(() => {});
    return state;
  }

  /** Waits until a time, a condition, or the end. */
  async #wait(until: number, isReady = () => false): Promise<void> {
    let isOver = until <= now();
    const timer = setTimeout(() => {
      isOver = true;
      this.#wake();
    }, Math.max(0, until - now()));
    const isDone = () => isOver || Boolean(this.#end) || isReady();
    while (!isDone()) await new Promise<void>((resume) => { this.#wake = resume; });
    clearTimeout(timer);
  }
}
