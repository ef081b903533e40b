// One turn of an AI chat: an open message with a question, and the chunks of its answer as items.

import { readUIMessageStream, type UIMessage, type UIMessageChunk } from "ai";
import { unpacker } from "./pack.js";
import type { OpenPayload, OpenState } from "./types.js";

/** What a page sends to its backend as `turn`, and the backend opens a message with. */
export interface TurnRequest<M extends UIMessage = UIMessage> {
  /** A question, or an answer with approvals or the results of tools. */
  readonly message: M;
  /** The id of the message that it follows, or null. Later ones are replaced. */
  readonly after: string | null;
  /** Tells the tab that has asked which turn is its own. */
  readonly request: string;
  /** The idempotency key for opening it. Devices that continue the same answer at once have the same. */
  readonly key: string;
}

const STATES: readonly unknown[] = ["open", "done", "failed", "stopped", "lost"] satisfies OpenState[];

const isObject = (value: unknown): value is Record<string, unknown> => typeof value === "object" && value !== null;

/** Whether a payload is that of a turn. Anybody who may stop one can also publish something else. */
export function isTurn<M extends UIMessage>(payload: unknown): payload is TurnRequest<M> & OpenPayload {
  if (!isObject(payload) || !isObject(payload.message)) return false;
  const { id, role, parts } = payload.message;
  return STATES.includes(payload.state) && Array.isArray(payload.items) && typeof payload.request === "string"
    && typeof id === "string" && (role === "user" || role === "assistant") && Array.isArray(parts)
    && parts.every((part) => isObject(part) && typeof part.type === "string" && typeof (part.text ?? "") === "string");
}

/** Returns what an ended message has beyond some of its items. It has joined neighboring strings. */
function remainder(final: readonly unknown[], known: readonly unknown[]): unknown[] {
  let [index, characters] = [-1, 0];
  known.forEach((item, i) => {
    const continues = typeof item === "string" && typeof known[i - 1] === "string";
    if (!continues) [index, characters] = [index + 1, 0];
    if (typeof item === "string") characters += item.length;
  });
  const last = final[index];
  const rest = typeof last === "string" ? last.slice(characters) : "";
  return [...(rest ? [rest] : []), ...final.slice(index + 1)];
}

/** Turns the items of a turn into the stream of chunks that the SDK expects. */
export class Feed {
  readonly stream: ReadableStream<UIMessageChunk>;
  #controller: ReadableStreamDefaultController<UIMessageChunk> | undefined;
  #known: readonly unknown[] = [];
  #unpack = unpacker();
  /** The id of the answer, once it has begun. */
  #id: string | undefined;
  /** Whether strings are being added to a part of their own. */
  #inText = false;

  constructor() {
    this.stream = new ReadableStream({
      start: (controller) => { this.#controller = controller; },
      cancel: () => { this.#controller = undefined; },
    });
  }

  /** Adds the items that are new, and closes the stream once the turn has ended. */
  update(turn: TurnRequest & OpenPayload): void {
    const { state, items } = turn;
    const added = state === "open" ? items.slice(this.#known.length) : remainder(items, this.#known);
    if (added.length > 0) this.#known = items;
    for (const chunk of added.flatMap(this.#unpack)) this.#add(turn, chunk);
    if (state === "open") return;
    this.#add(turn, undefined);
    this.close();
  }

  close(error?: Error): void {
    if (error) this.#controller?.error(error);
    else this.#controller?.close();
    this.#controller = undefined;
  }

  #add({ message, request }: TurnRequest, chunk: unknown): void {
    const send = (next: UIMessageChunk) => this.#controller?.enqueue(next);
    const isStart = isObject(chunk) && chunk.type === "start";
    if (this.#id === undefined) {
      // All devices must give the answer the same id, because the next turn names it.
      const given = isStart && typeof chunk.messageId === "string" ? chunk.messageId : `answer-${request}`;
      this.#id = message.role === "assistant" ? message.id : given;
      if (!isStart) send({ type: "start", messageId: this.#id });
    }
    const isText = typeof chunk === "string";
    if (isText !== this.#inText) send({ type: isText ? "text-start" : "text-end", id: request });
    this.#inText = isText;
    if (isText) send({ type: "text-delta", id: request, delta: chunk });
    else if (isObject(chunk) && typeof chunk.type === "string") {
      send((isStart ? { ...chunk, messageId: this.#id } : chunk) as UIMessageChunk);
    }
  }
}

export class Turn<M extends UIMessage> {
  payload: TurnRequest<M> & OpenPayload;
  /** The error that the answer reports, if any. */
  error: Error | undefined;
  /** Whether the turn has ended, and `answer` does not show that yet. */
  isBehind = false;
  #answer: M | undefined;
  #shown: M | undefined;
  #feed: Feed | undefined;
  #changed: () => void;

  constructor(payload: TurnRequest<M> & OpenPayload, changed: () => void) {
    this.payload = payload;
    this.#changed = changed;
  }

  /** The answer so far, with `metadata.state`. It includes the turn's message if that is an answer. */
  get answer(): M | undefined {
    const [answer, { state }] = [this.#answer, this.payload];
    return answer && (this.#shown ??= { ...answer, metadata: { ...answer.metadata as object, state } });
  }

  set answer(answer: M) {
    [this.#answer, this.#shown] = [answer, undefined];
  }

  /** Applies a new version. With `read`, it also builds the answer. */
  update(payload: TurnRequest<M> & OpenPayload, read: boolean): void {
    if (payload.state !== this.payload.state) this.#shown = undefined;
    this.payload = payload;
    // A stop can end it with fewer items than this device has got.
    if (payload.state !== "open") this.close();
    if (!read) return;
    if (!this.#feed) void this.#read(this.#feed = new Feed());
    this.isBehind = payload.state !== "open";
    this.#feed.update(payload);
  }

  /** Stops building the answer. */
  close(): void {
    this.#feed?.close();
    [this.#feed, this.isBehind] = [undefined, false];
  }

  async #read(feed: Feed): Promise<void> {
    const { message } = this.payload;
    const answers = readUIMessageStream<M>({
      stream: feed.stream,
      message: message.role === "assistant" ? structuredClone(message) : undefined,
      onError: (error) => { this.error ??= error instanceof Error ? error : new Error(String(error)); },
    });
    let last: M | undefined;
    for await (last of answers) {
      if (feed !== this.#feed) return;
      // Otherwise, the text would vanish and grow again.
      if (this.isBehind) continue;
      this.answer = last;
      this.#changed();
    }
    if (feed !== this.#feed) return;
    if (last) this.answer = last;
    this.isBehind = false;
    this.#changed();
  }
}

/**
 * Returns the messages that some turns leave, after earlier ones. Each turn cuts the list where it
 * continues, which covers regenerating and editing. A turn is undefined if it was deleted.
 */
export function conversation<M extends UIMessage>(
  earlier: readonly M[], turns: readonly (Turn<M> | undefined)[], hasOlder: boolean,
): M[] {
  const messages = [...earlier];
  let hasHole = false;
  for (const turn of turns) {
    hasHole ||= !turn;
    if (!turn) continue;
    const { message, after } = turn.payload;
    const previous = messages.findLastIndex(({ id }) => id === after);
    const same = messages.findLastIndex(({ id }) => id === message.id);
    if (previous >= 0) messages.length = previous + 1;
    else if (after === null || (hasOlder && !hasHole)) messages.length = 0;
    else if (same >= 0) messages.length = same;
    if (message.role === "user" || !turn.answer) messages.push(message);
    if (turn.answer) messages.push(turn.answer);
  }
  return messages;
}
