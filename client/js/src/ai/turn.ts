// One turn of an AI chat: an open message with a question, and the chunks of its answer as items.

import { AbstractChat, type ChatState, type ChatStatus, type UIMessage } from "ai";
import { Feed, type Passing } from "./feed.js";
import type { TurnPayload } from "./payload.js";
import { errorTextOf } from "../base/pack.js";
import type { OpenState } from "../base/types.js";

const FAILURES: Partial<Record<OpenState, string>> = {
  lost: "the answer was interrupted: its backend has gone", failed: "the answer has failed",
};

/** Whether an answer has nothing yet, so that the SDK's chat would not have it at all. */
export const isBlank = ({ id, parts, metadata }: UIMessage): boolean =>
  id.startsWith("answer-") && parts.length === 0 && metadata === undefined;

export class Chat<M extends UIMessage> extends AbstractChat<M> {}

/** Returns a state for the SDK's chat, which calls `changed` after each change. */
export function chatState<M extends UIMessage>(messages: M[], changed: () => void): ChatState<M> {
  let status: ChatStatus = "ready";
  // The SDK changes its message and that one's parts in place, but nothing below them.
  const snapshot = <T>(value: T): T => {
    const { parts } = (value ?? {}) as Partial<M>;
    return parts ? { ...value, parts: parts.map((part) => ({ ...part })) } : value;
  };
  const state: ChatState<M> = {
    messages, error: undefined, snapshot,
    get status() { return status; },
    set status(next) {
      status = next;
      changed();
    },
    replaceMessage: (index, message) => {
      state.messages = state.messages.toSpliced(index, 1, snapshot(message));
      changed();
    },
    pushMessage: (message) => state.replaceMessage(state.messages.length, message),
    popMessage: () => { state.messages = state.messages.slice(0, -1); },
  };
  return state;
}

export class Turn<M extends UIMessage> {
  readonly mid: string;
  payload: TurnPayload<M>;
  state: OpenState = "open";
  /** The answer so far. It includes the message that it continues. */
  answer: M | undefined;
  /** Whether the answer has begun, so that the SDK's status would be "streaming". */
  hasBegun = false;
  /** The error that the answer reports, if any. */
  error: Error | undefined;
  /** Whether `answer` does not show the turn yet, because that is new, has ended, or was edited. */
  isBehind = true;
  /** Whether this device has seen it open, and does not show its end yet. */
  isLive = false;
  /** The message that it continues. */
  base: M | undefined;
  #feed: Feed | undefined;
  #changed: () => void;

  constructor(mid: string, payload: TurnPayload<M>, changed: () => void) {
    this.mid = mid;
    this.payload = payload;
    this.#changed = changed;
  }

  get isOpen(): boolean {
    return this.state === "open";
  }

  /** Applies a new version. An edit ends a turn, whatever its payload says. */
  update(payload: TurnPayload<M>, isEdited: boolean): void {
    this.payload = payload;
    this.state = isEdited && payload.state === "open" ? "stopped" : payload.state;
    this.isLive = this.isOpen || this.isLive;
    if (this.isOpen) return this.#feed?.grow(payload);
    // The end can have other items than this device has got.
    this.close();
    this.isBehind = true;
    const text = payload.items.map(errorTextOf).find(Boolean) ?? FAILURES[this.state];
    if (text !== this.error?.message) this.error = text === undefined ? undefined : new Error(text);
  }

  pass(chunks: readonly Passing[]): void {
    if (this.isOpen) this.#feed?.pass(chunks);
  }

  /** Builds the answer, on top of the message that it continues, unless that is already happening. */
  read(base: M | undefined): void {
    if (this.#feed && base === this.base) return;
    this.close();
    const feed = new Feed(this.payload, false);
    [this.#feed, this.base, this.isBehind] = [feed, base, !this.isOpen];
    if (this.isOpen) this.answer = base ?? this.answer;
    if (this.isOpen) feed.grow(this.payload);
    else feed.end(this.payload);
    void this.#build(feed, base);
  }

  /** Stops building the answer. */
  close(): void {
    this.#feed?.close();
    this.#feed = undefined;
  }

  /** Reads with a chat of its own, because `readUIMessageStream` clones all results for each chunk. */
  async #build(feed: Feed, base: M | undefined): Promise<void> {
    const show = () => {
      const answer = state.messages.at(-1); // the SDK adds it again if its id changes
      this.hasBegun ||= state.status === "streaming";
      if (answer && !(this.isOpen && isBlank(answer))) this.answer = answer;
      this.#changed();
    };
    // Until an ended turn is read, its text would vanish and grow again.
    const state = chatState(base ? [base] : [], () => feed === this.#feed && !this.isBehind && show());
    const transport = { sendMessages: async () => feed.stream, reconnectToStream: async () => null };
    await new Chat<M>({ state, transport }).sendMessage();
    if (feed !== this.#feed) return;
    this.error ??= state.error;
    [this.isBehind, this.isLive] = [false, this.isOpen];
    show();
  }
}
