// Writes an open message with short requests, one at a time.

import { BackendError, invalid, sleep } from "./backend-http.js";
import type { Appended, Piece, State } from "./backend-types.js";
import { errorTextOf, packer } from "./pack.js";
import { now } from "./platform.js";

const INTERVAL_MS = 50;
const SILENCE_MS = 1_000;
/** The characters in a request: even at three bytes each, they fit the default `apiRequestBytes`. */
const BATCH_SIZE = 256 * 1024;
/** The highest `messageBytes`. It bounds the memory of a source that is faster than the gateways. */
const MAX_SIZE = 16 * 1024 * 1024;

type Append = (body: string, timeoutMs: number) => Promise<Appended>;

/** An open message, from `Backend.open`. Finish it with `pipe` or `end`. */
export class Writer {
  readonly mid: string;
  readonly #abort = new AbortController();
  /** Aborts when somebody stops the message, or it can't be written. Pass it to your model. */
  readonly signal: AbortSignal = this.#abort.signal;

  readonly #pack = packer();
  /** All items as JSON: gateways that have restarted need them again. */
  readonly #items: string[] = [];
  #size = 0;
  /** The first half of an emoji waits for the second, because gateways replace lone surrogates. */
  #half = "";
  #end: Piece["end"];
  #hasErrorChunk = false;
  #error: BackendError | undefined;
  #wake = (): void => {};
  readonly #finished: Promise<State>;

  /** @internal */
  constructor(mid: string, leaseMs: number, append: Append) {
    this.mid = mid;
    this.#finished = this.#run(leaseMs, append);
    this.#finished.catch((err: unknown) => this.#abort.abort(err));
  }

  /** Adds a string or any other JSON, without waiting. Returns false if the message has ended. */
  add(chunk: unknown): boolean {
    if (this.#end || this.signal.aborted) return false;
    if (ArrayBuffer.isView(chunk)) throw invalid("a chunk must be JSON, not bytes: decode them first");
    this.#hasErrorChunk ||= errorTextOf(chunk) !== undefined;
    for (const item of this.#pack(chunk)) {
      if (typeof item === "string") {
        const text = this.#half + item;
        this.#half = /[\ud800-\udbff]/.test(text.slice(-1)) ? text.slice(-1) : "";
        this.#push(text.slice(0, text.length - this.#half.length));
      } else {
        this.#flush();
        this.#push(item);
      }
    }
    this.#wake();
    return !this.#end;
  }

  /**
   * Sends the remaining items and ends the message. Returns its final state, which is "stopped" if
   * somebody was faster. Rejects if the message could not be written. The default state is "done", or
   * "failed" after an `error` chunk of the AI SDK.
   */
  end(state: NonNullable<Piece["end"]> = this.#hasErrorChunk ? "failed" : "done"): Promise<State> {
    this.#flush();
    this.#end ??= state;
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

  #flush(): void {
    if (this.#half) this.#push(this.#half);
    this.#half = "";
  }

  #push(item: unknown): void {
    if (this.#end) return;
    const json = JSON.stringify(item) ?? "null";
    this.#size += typeof item === "string" ? item.length : json.length;
    if (this.#size <= MAX_SIZE) this.#items.push(json);
    else this.#fail(new BackendError(413, { code: "too_large", detail: `the message is over ${MAX_SIZE} bytes` }));
  }

  #fail(err: BackendError): void {
    this.#error ??= err;
    this.#end = "failed";
    this.#abort.abort(err);
    this.#wake();
  }

  async #run(leaseMs: number, append: Append): Promise<State> {
    let at = 0;
    let failures = 0;
    let accepted = now();
    for (;;) {
      if (at === this.#items.length && !this.#end && failures === 0) await this.#idle(accepted + SILENCE_MS - now());
      const items = this.#batch(at);
      const end = at + items.length === this.#items.length ? this.#end : undefined;
      const started = now();
      try {
        // A gateway that hangs must leave time to try others.
        const { state, length } = await append(
          `{"at":${at},"items":[${items.join()}]${end ? `,"end":"${end}"` : ""}}`, Math.min(leaseMs / 3, 5_000),
        );
        if (state !== "open") return this.#finish(state, end);
        at = Math.min(length, this.#items.length);
        failures = 0;
        accepted = now();
        await sleep(Math.max(0, started + INTERVAL_MS - now()));
      } catch (err) {
        if (!(err instanceof BackendError)) throw err;
        // A gateway answers 404 until it has heard of the message.
        if (err.temporary || err.status === 404) {
          const left = accepted + leaseMs - now();
          if (left <= 0) throw this.#error ?? err;
          await sleep(Math.min(left, Math.max(err.retryAfterMs ?? 0, Math.min(INTERVAL_MS * 2 ** failures++, 500))));
        } else {
          if (end === "failed" && items.length === 0) throw this.#error ?? err;
          this.#items.length = at;
          this.#fail(err);
        }
      }
    }
  }

  #finish(state: State, requested: Piece["end"]): State {
    if (this.#error) throw this.#error;
    if (state !== requested) this.#abort.abort(new DOMException(`the message has ended as ${state}`, "AbortError"));
    return state;
  }

  /** Returns the items for the next request: at least one, if there are any. */
  #batch(at: number): string[] {
    let size = 0;
    const rest = this.#items.slice(at);
    const over = rest.findIndex((item) => (size += item.length + 1) > BATCH_SIZE);
    return over < 0 ? rest : rest.slice(0, Math.max(over, 1));
  }

  /** Waits until there is something to send, for at most `ms`. */
  async #idle(ms: number): Promise<void> {
    let timer: ReturnType<typeof setTimeout> | undefined;
    await new Promise<void>((resume) => {
      this.#wake = resume;
      timer = setTimeout(resume, Math.max(0, ms));
    });
    clearTimeout(timer);
  }
}
