/**
 * An AI chat for version 7 of the package `ai`, whose answers are open messages. They survive a reload,
 * appear on all devices, and any of these can stop them.
 *
 * @packageDocumentation
 */

import {
  AbstractChat, type ChatInit, type ChatState, type ChatStatus, type ChatTransport, DefaultChatTransport, isToolUIPart,
  type UIMessage, type UIMessageChunk,
} from "ai";
import { conversation, Feed, isTurn, Turn, type TurnRequest } from "./ai-turn.js";
import type { Channel } from "./channel.js";
import { Emitter } from "./emitter.js";
import { MessageList } from "./messages.js";
import { errorTextOf } from "./pack.js";
import { randomId } from "./platform.js";

export type { TurnRequest };

export interface ChatOptions<M extends UIMessage = UIMessage> extends Omit<ChatInit<M>, "experimental_queue"> {
  /** How many turns to load at once. The model only gets those that are loaded. Default: 50. */
  limit?: number;
}

/** How long a turn may take to arrive after the backend has answered. */
const OPENING_MS = 15_000;
/** How long a refusal waits for the turn of another device that may have caused it. */
const OVERTAKING_MS = 2_000;
const FAILURES = { lost: "the answer was interrupted: its backend has gone", failed: "the answer has failed" };

type ToolOutput<M extends UIMessage> = Parameters<AbstractChat<M>["addToolOutput"]>[0];

/** The last request of this tab, which outlives a reload. */
interface Asked<M extends UIMessage> {
  request: string;
  /** The results of its tools, by call, so that none runs twice. */
  outputs: Record<string, ToolOutput<M>>;
  isFinished?: boolean;
}

class Chat<M extends UIMessage> extends AbstractChat<M> {}

/**
 * The SDK's chat on a channel, which you must join. It has the same methods, and emits `change`.
 * The tab that has asked reads its answer through the SDK, so only there do tools run.
 */
export class StarlingChat<M extends UIMessage = UIMessage> extends Emitter<{ change: void }> {
  #channel: Channel;
  #options: ChatOptions<M>;
  #list: MessageList;
  #sdk: Chat<M>;
  #state: ChatState<M>;
  /** By mid and in order. Deleted ones are undefined. */
  #turns = new Map<string, Turn<M> | undefined>();
  /** Whether `messages` lacks a change of the turns. */
  #isStale = true;
  #timer: ReturnType<typeof setTimeout> | undefined;
  /** Calls that wait until the turns are loaded, or have changed. */
  #waiting: (() => void)[] = [];
  /** The last call that starts a turn, and the stops that such calls wait for. */
  #queue: Promise<void> = Promise.resolve();
  #stops = 0;
  #asked: Asked<M> | undefined;
  /** The request that the SDK is reading. */
  #own: { request: string; key: string; feed: Feed; turn?: Turn<M> } | undefined;
  /** A request from before a reload, which the SDK is about to read again. */
  #adopted: string | undefined;
  /** The last request that the SDK has finished reading. */
  #handled: string | undefined;
  /** The turn whose error was cleared or reported by the SDK. */
  #reported: Turn<M> | undefined;
  #isClosed = false;

  constructor(channel: Channel, options: ChatOptions<M> = {}) {
    super();
    this.#channel = channel;
    this.#options = options;
    this.#state = this.#newState();
    this.#sdk = new Chat({
      ...options, state: this.#state,
      transport: { sendMessages: async (request) => this.#send(request), reconnectToStream: async () => null },
      onToolCall: (call) => {
        const output = this.#asked?.outputs[call.toolCall.toolCallId];
        if (output) void this.#sdk.addToolOutput(output);
        return output ? undefined : options.onToolCall?.(call);
      },
      onFinish: (event) => this.#finished(event),
      // Another device may have continued the chat in the meantime.
      sendAutomaticallyWhen: (event) => this.#open.length === 0 && (options.sendAutomaticallyWhen?.(event) ?? false),
    });
    this.#asked = this.#stored(() => JSON.parse(sessionStorage.getItem(this.#key) ?? "") as Asked<M>);
    this.#list = new MessageList(channel, { types: ["turn"], limit: options.limit });
    this.#list.on("change", () => this.#listChanged());
  }

  get messages(): M[] {
    return this.#state.messages;
  }

  /** Like that of the SDK, but for the turns of all devices. */
  get status(): ChatStatus {
    if (this.#isBusy) return this.#state.status;
    const open = this.#open.at(-1) ?? [...this.#turns.values()].find((turn) => turn?.isBehind && turn.answer);
    if (open) return open.answer?.parts.length ? "streaming" : "submitted";
    return this.error ? "error" : "ready";
  }

  /** Why the last request or answer has failed, or why the channel cannot be joined. */
  get error(): Error | undefined {
    const last = this.#isBusy || this.#last === this.#reported ? undefined : this.#last;
    return this.#channel.error ?? this.#state.error ?? last?.error;
  }

  /** Whether `loadOlder` can load more. */
  get more(): boolean {
    return this.#list.more;
  }

  /** Whether turns are being loaded. */
  get loading(): boolean {
    return this.#list.loading || this.#channel.state === "left" || (this.#isStale && this.messages.length === 0);
  }

  /** Like that of the SDK. It waits for the earlier turns, and for the end of this tab's last request. */
  sendMessage(...args: Parameters<AbstractChat<M>["sendMessage"]>): Promise<void> {
    return this.#enqueue(() => this.#sdk.sendMessage(...args));
  }

  regenerate(...args: Parameters<AbstractChat<M>["regenerate"]>): Promise<void> {
    return this.#enqueue(() => this.#sdk.regenerate(...args));
  }

  async addToolOutput(output: ToolOutput<M>): Promise<void> {
    const asked = this.#asked;
    if (asked) this.#remember({ ...asked, outputs: { ...asked.outputs, [output.toolCallId]: output } });
    await this.#sdk.addToolOutput(output);
  }

  async addToolApprovalResponse(...args: Parameters<AbstractChat<M>["addToolApprovalResponse"]>): Promise<void> {
    await this.#sdk.addToolApprovalResponse(...args);
  }

  /** Stops all open turns, on all devices. If the own one is not open yet, it waits for that. */
  async stop(): Promise<void> {
    const pending = this.#own?.turn ? undefined : this.#own?.request;
    this.#stops += 1;
    this.#remember(undefined);
    void this.#sdk.stop();
    const until = Date.now() + OPENING_MS;
    while (pending && !this.#find(pending) && Date.now() < until && !this.#isClosed) await this.#change(OPENING_MS);
    const mids = [...this.#turns].filter(([, turn]) => turn?.payload.state === "open").map(([mid]) => mid);
    await Promise.all(mids.map((mid) => this.#channel.stop(mid))).catch((error: Error) => {
      this.#state.error = error;
    });
    this.#stops -= 1;
    this.#show();
  }

  /** Replaces the messages on this device. The next turn makes all devices drop those after its last one. */
  setMessages(messages: M[] | ((messages: M[]) => M[])): void {
    this.#state.messages = typeof messages === "function" ? messages(this.messages) : messages;
  }

  clearError(): void {
    [this.#reported, this.#state.error] = [this.#last, undefined];
    this.#sdk.clearError();
    this._emit("change");
  }

  /** Loads older turns, if there are any. */
  loadOlder(): Promise<void> {
    return this.#list.loadOlder();
  }

  /** Stops following the channel. Answers go on, and a new chat in this tab continues with their tools. */
  close(): void {
    this.#isClosed = true;
    this.#list.close();
    clearTimeout(this.#timer);
    for (const turn of this.#turns.values()) turn?.close();
    for (const resume of this.#waiting.splice(0)) resume();
    void this.#sdk.stop();
  }

  get #isBusy(): boolean {
    return this.#state.status === "submitted" || this.#state.status === "streaming";
  }

  get #open(): Turn<M>[] {
    return [...this.#turns.values()].filter((turn): turn is Turn<M> => turn?.payload.state === "open");
  }

  get #last(): Turn<M> | undefined {
    return [...this.#turns.values()].at(-1);
  }

  #find(request: string): Turn<M> | undefined {
    return [...this.#turns.values()].find((turn) => turn?.payload.request === request);
  }

  /** Whether a turn has a key. Another request with it is refused. */
  #isTaken(key: string): boolean {
    return [...this.#turns.values()].some((turn) => turn?.payload.key === key);
  }

  /** Returns the SDK's state. Its changes of answers also go to their turns, so that they last. */
  #newState(): ChatState<M> {
    let [status, messages]: [ChatStatus, M[]] = ["ready", this.#options.messages ?? []];
    // The SDK changes its message and that one's parts in place.
    const snapshot = <T>(value: T): T => {
      const { parts } = (value ?? {}) as Partial<M>;
      return parts ? { ...value, parts: parts.map((part) => ({ ...part })) } : value;
    };
    const put = (index: number, message: M) => {
      const isAnswer = message.role === "assistant";
      const has = (other: Turn<M> | undefined) => (other?.answer ?? other?.payload.message)?.id === message.id;
      const turn = [...this.#turns.values()].findLast(has) ?? this.#own?.turn;
      if (isAnswer && turn) turn.answer = snapshot(message);
      state.messages = messages.toSpliced(index, 1, (isAnswer && turn?.answer) || snapshot(message));
    };
    // The SDK sets the error after the status.
    const changed = () => queueMicrotask(() => this._emit("change"));
    const state: ChatState<M> = {
      get status() { return status; },
      set status(next) { status = next; changed(); },
      get messages() { return messages; },
      set messages(next) { messages = next; changed(); },
      error: undefined, snapshot, replaceMessage: put,
      pushMessage: (message) => put(messages.length, message),
      popMessage: () => { state.messages = messages.slice(0, -1); },
    };
    return state;
  }

  /** Asks the backend to open a turn, and returns the stream of its answer. */
  #send(options: Parameters<ChatTransport<M>["sendMessages"]>[0]): ReadableStream<UIMessageChunk> {
    const isAdopted = this.#adopted !== undefined;
    const [message, request] = [options.messages.at(-1)!, this.#adopted ?? randomId()];
    // Devices that continue the same answer have the same key, so that only one of them opens a turn.
    const key = message.role === "assistant" && this.#last ? `after-${[...this.#turns.keys()].at(-1)}` : request;
    const own = (this.#own = { request, key, feed: new Feed() });
    this.#adopted = undefined;
    if (isAdopted) {
      this.#feedOwn();
      return own.feed.stream;
    }
    this.#remember({ request: own.request, outputs: {} });
    // A question whose request has failed is only on this device.
    const known = new Set(this.#conversation().map(({ id }) => id));
    const after = options.messages.slice(0, -1).findLast(({ id }) => known.has(id))?.id ?? null;
    const turn: TurnRequest<M> = { message, after, request, key };
    const ask = async () => {
      // Without a signal: an early stop needs the opening.
      const response = await (this.#options.transport ?? new DefaultChatTransport<M>())
        .sendMessages({ ...options, abortSignal: undefined, body: { ...options.body, turn } });
      await response.cancel();
      for (let waited = 0; this.#own === own && !this.#find(own.request) && !this.#isClosed;) {
        const since = Date.now();
        await this.#change(1_000);
        if (this.#channel.state === "joined" && !this.#list.loading) waited += Math.min(Date.now() - since, 1_000);
        if (waited > OPENING_MS) throw new Error(`no turn in ${this.#channel.name}: the backend must open one there`);
      }
    };
    ask().catch(async (error: Error) => {
      const until = Date.now() + OVERTAKING_MS;
      while (key !== request && this.#own === own && Date.now() < until) await this.#change(until - Date.now());
      if (!this.#find(own.request)) own.feed.close(error);
    });
    return own.feed.stream;
  }

  /** Passes the own turn on to the SDK. */
  #feedOwn(): void {
    const own = this.#own;
    const turn = own && this.#find(own.request);
    if (!own || (!turn && !own.turn && !this.#isTaken(own.key))) return;
    if (turn && !own.turn) turn.close();
    own.turn ??= turn;
    if (!turn || turn.payload.state === "stopped") void this.#sdk.stop();
    else if (turn.payload.state === "lost" || turn.payload.state === "failed") own.feed.close(turn.error);
    else own.feed.update(turn.payload);
  }

  #finished(event: Parameters<NonNullable<ChatOptions<M>["onFinish"]>>[0]): void {
    const [own, asked] = [this.#own, this.#asked];
    this.#own = undefined;
    if (this.#isClosed) return;
    const isComplete = !event.isAbort && !event.isError;
    if (own?.turn && event.isError) this.#reported = own.turn;
    if (own?.turn && !isComplete) own.turn.update(own.turn.payload, true);
    // If the request has failed, its turn may still arrive. After a reload, tools may have to go on.
    if (own?.turn && asked) {
      const hasTools = event.message.parts.some((part) => isToolUIPart(part) && part.state === "input-available");
      const goesOn = isComplete && (hasTools || Object.keys(asked.outputs).length > 0);
      this.#remember(goesOn ? { ...asked, isFinished: true } : undefined);
      this.#handled = asked.request;
    }
    this.#show();
    if (!asked?.isFinished) this.#options.onFinish?.(event);
  }

  #listChanged(): void {
    const before = this.#turns;
    this.#turns = new Map();
    for (const { mid = "", payload } of this.#list.items) {
      this.#turns.set(mid, undefined);
      if (!isTurn<M>(payload)) continue;
      const known = before.get(mid);
      const turn = known ?? new Turn(payload, () => this.#showSoon());
      this.#turns.set(mid, turn);
      // After a gap, ended turns are loaded again.
      if (known?.payload === payload || (payload.state !== "open" && known?.payload.state === payload.state)) continue;
      if (payload.state === "lost" || payload.state === "failed") {
        turn.error = new Error(payload.items.map(errorTextOf).find(Boolean) ?? FAILURES[payload.state]);
      } else if (turn.payload.state !== "open") {
        turn.error = undefined; // Another end has won.
      }
      turn.update(payload, payload.request !== this.#own?.request);
      this.#isStale = true;
    }
    for (const [mid, turn] of before) {
      if (!turn || this.#turns.get(mid)) continue;
      turn.close();
      this.#isStale = true;
    }
    this.#feedOwn();
    this.#show();
  }

  #showSoon(): void {
    this.#isStale = true;
    this.#timer ??= setTimeout(() => this.#show());
  }

  #conversation(turns = [...this.#turns.values()]): M[] {
    return conversation(this.#options.messages ?? [], turns, this.#list.more);
  }

  /** Builds the messages from the turns, unless the SDK is changing them. */
  #show(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    const turns = [...this.#turns.values()];
    if (this.#isStale && !this.#isBusy && !this.#own && !turns.some((turn) => turn?.isBehind)) {
      this.#isStale = false;
      const last = turns.at(-1);
      const request = last?.payload.request;
      const adopts = last && request === this.#asked?.request && request !== this.#handled && !this.#list.loading
        && (last.payload.state === "open" || last.payload.state === "done");
      const messages = this.#conversation();
      if (!adopts) {
        // An error belongs to the turn before.
        if (last && last !== this.#reported && last.payload.state === "open") this.#sdk.clearError();
        this.#state.messages = messages;
      } else {
        const index = messages.findLastIndex(({ id }) => id === last.payload.message.id);
        this.#state.messages = [...messages.slice(0, index), last.payload.message];
        this.#adopted = request;
        void this.#sdk.sendMessage();
      }
    }
    for (const resume of this.#waiting.splice(0)) resume();
    this._emit("change");
  }

  /** Waits for the next change, or for some time. */
  #change(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, ms);
      this.#waiting.push(() => {
        clearTimeout(timer);
        resolve();
      });
    });
  }

  /** Starts a turn once `messages` is complete, because it replaces all turns that it does not follow. */
  #enqueue(start: () => Promise<void>): Promise<void> {
    const done = this.#queue.then(async () => {
      while (!this.#isClosed && !this.#channel.error) {
        if (!this.loading && !this.#isStale && !this.#isBusy && this.#stops === 0) return start();
        await this.#change(1_000);
      }
    });
    this.#queue = done.catch(() => {});
    return done;
  }

  get #key(): string {
    return `starling turn ${this.#channel.name}`;
  }

  #remember(asked: Asked<M> | undefined): void {
    this.#asked = asked;
    if (asked) this.#stored(() => sessionStorage.setItem(this.#key, JSON.stringify(asked)));
    else this.#stored(() => sessionStorage.removeItem(this.#key));
  }

  #stored<T>(use: () => T): T | undefined {
    try {
      return use();
    } catch {
      return undefined; // There is no storage, it is full, or it has nothing.
    }
  }
}
