/**
 * An AI chat for version 7 of the package `ai`, whose answers are open messages. They survive a reload,
 * appear on all devices, and any of these can stop them.
 *
 * @packageDocumentation
 */

import {
  type AbstractChat, type ChatInit, type ChatState, type ChatStatus, convertFileListToFileUIParts, isToolUIPart,
  type UIMessage, type UIMessageChunk,
} from "ai";
import { Locks } from "./ai/locks.js";
import type { ToolResult, TurnRequest } from "./ai/payload.js";
import { type Call, NEWS_MS, OPENING_MS, Request } from "./ai/request.js";
import type { SendOptions } from "./ai/route.js";
import { Chat, chatState, type Turn } from "./ai/turn.js";
import { View } from "./ai/view.js";
import type { Channel } from "./channel/channel.js";
import { Emitter } from "./base/emitter.js";
import { StarlingError } from "./base/errors.js";
import type { Author } from "./connection/identity.js";
import { randomId } from "./base/platform.js";

export type { TurnRequest };

export interface ChatOptions<M extends UIMessage = UIMessage> extends Omit<ChatInit<M>, "experimental_queue"> {
  /** How many turns to load at once. The model only gets those that are loaded. Default: 50. */
  limit?: number;
}

type ToolOutput<M extends UIMessage> = Parameters<AbstractChat<M>["addToolOutput"]>[0];
type Callback<M extends UIMessage, K extends keyof ChatInit<M>> = Extract<ChatInit<M>[K], (event: never) => unknown>;
type Question<M extends UIMessage> = Partial<M> & { text?: string; files?: FileList | M["parts"]; messageId?: string };
type ToolMatch = (part: { toolCallId: string; approval?: { id: string } }) => boolean;

/** A call of the user that has not made its request yet. */
interface Waiting<M extends UIMessage> {
  isStopped: boolean;
  /** The turns that the user had in front of them, unless the chat was loading. */
  seen: ReadonlySet<Turn<M> | undefined> | undefined;
  /** The id of the question that is shown for it. */
  questionId: string | undefined;
  /** Who has made it. */
  author: Author;
}

const toolOf = ({ parts }: UIMessage, matches: ToolMatch) => parts.filter(isToolUIPart).findLast(matches);

/**
 * The SDK's chat on a channel, which you must join. It has the same methods, and emits `change`.
 * `messages` come from the channel. The tab that has asked also reads its answer through a chat of the
 * SDK, so only there do callbacks and tools run.
 */
export class StarlingChat<M extends UIMessage = UIMessage> extends Emitter<{ change: void }> {
  #options: ChatOptions<M>;
  #view: View<M>;
  #sdk: Chat<M>;
  #state: ChatState<M>;
  #ends: (() => void)[];
  /** The request that the SDK is making or reading, and the ids of all that it has made or read. */
  #own: Request<M> | undefined;
  #requests = new Set<string>();
  #locks: Locks;
  /** A turn that the SDK is about to read without asking for it, and the messages before its answer. */
  #adopted: { turn: Turn<M>; messages: M[] } | undefined;
  /** The last call that starts a turn, those that have not done so, and the one that the SDK is at. */
  #queue: Promise<void> = Promise.resolve();
  #calls = new Set<Waiting<M>>();
  #current: Waiting<M> | undefined;
  /** The stops, and the decisions to send automatically, that calls wait for. */
  #pending = 0;
  /** The id of the answer in which this tab has last responded to an approval. */
  #approved: string | undefined;
  /** Why a stop has failed, and the error of a turn that the user has cleared. */
  #failure: Error | undefined;
  #cleared: Error | undefined;
  #notSent = new Error("the last question was not sent");

  constructor(channel: Channel, options: ChatOptions<M> = {}) {
    super();
    this.#options = options;
    const view = (this.#view = new View(channel, options, {
      received: (isNew) => this.#received(isNew),
      passed: (turn, chunks) => {
        turn.pass(chunks);
        this.#own?.pass(turn, chunks);
      },
      changed: () => {
        this.#adopt();
        this._emit("change");
      },
    }));
    this.#state = chatState<M>([], () => view.showSoon());
    this.#sdk = this.#newSdk();
    this.#locks = new Locks(channel, () => view.showSoon());
    const { client } = channel;
    const { author } = client.getIdentity();
    this.#ends = [
      client.on("status", () => view.showSoon()),
      channel.on("starling:reset", (isConnecting: boolean) => isConnecting || view.discard()),
      // A chat that was opened after `connect` is already that of the next member.
      client.on("reset", () => client.getIdentity().standingOf(author) === "pending" || this.#reset()),
      () => this.#locks.release(),
    ];
  }

  get messages(): M[] {
    return this.#view.current.messages;
  }

  /** Like that of the SDK, but for the turns of all devices. */
  get status(): ChatStatus {
    const open = this.#view.turns.all.filter((turn) => turn?.isOpen || (turn?.isBehind && turn.isLive));
    if (open.length > 0) return open.some((turn) => turn?.hasBegun) ? "streaming" : "submitted";
    if (this.#isBusy) return this.#state.status;
    if (this.#calls.size > 0) return "submitted";
    return this.error ? "error" : "ready";
  }

  /** Why the last request or answer has failed, or why the channel cannot be joined. */
  get error(): Error | undefined {
    const { channel, turns, draft: { questions, isAccepted } } = this.#view;
    const last = questions.length > 0 ? this.#notSent : turns.all.at(-1)?.error;
    const isOver = this.#isBusy || (questions.length > 0 ? isAccepted : last === this.#cleared);
    return channel.error ?? this.#failure ?? this.#state.error ?? (isOver ? undefined : last);
  }

  /** Whether `loadOlder` can load more. */
  get more(): boolean {
    return this.#view.turns.more;
  }

  /** Whether turns are being loaded. */
  get loading(): boolean {
    return this.#view.current.loading;
  }

  /** Whether something is not in the channel yet, so that `close` would make it fail. @internal */
  get _isSending(): boolean {
    return this.#calls.size > 0 || this.#pending > 0 || Boolean(this.#own && !this.#own.turn);
  }

  /** Like that of the SDK. A question is shown at once, and waits for the connection and this tab's last answer. */
  sendMessage(...args: Parameters<AbstractChat<M>["sendMessage"]>): Promise<void> {
    const [message, options] = args;
    const view = this.#view;
    if (message && "role" in message && (message.role ?? "user") !== "user") {
      return Promise.reject(new StarlingError("invalid_options", 'role must be "user": add others in the route'));
    }
    const mustWait = this.#isBusy || this.#calls.size > 0 || !view.isBuilt;
    if (!message || (message.messageId !== undefined && !mustWait)) {
      return this.#enqueue(() => {
        if (!message) this.#forgetUsedApproval();
        return this.#sdk.sendMessage(...args);
      });
    }
    const { text, files, messageId, ...rest } = message as Question<M>;
    const texts = text === undefined ? [] : [{ type: "text", text }];
    const parts = rest.parts ?? [...(Array.isArray(files) ? files : []), ...texts];
    const isEdit = messageId !== undefined;
    const id = (isEdit ? undefined : rest.id) ?? this.#sdk.generateId();
    let question = { ...rest, id, role: "user", parts } as M;
    // A file input may be cleared right after this call.
    const reading = convertFileListToFileUIParts(Array.isArray(files) ? undefined : files).then((read) => {
      question = { ...question, parts: [...read, ...parts] };
    });
    const dequeue = () => view.change({ queued: view.draft.queued.filter((other) => other.id !== id) });
    // An edit waits as a new question. It stays one if it is stopped, or its message is gone.
    const start = () => {
      const canEdit = isEdit && !this.#current?.isStopped && this.#state.messages.some((each) => each.id === messageId);
      if (canEdit) dequeue();
      const sent = canEdit ? { ...question, id: rest.id ?? messageId, messageId } : question;
      return this.#sdk.sendMessage(sent as typeof message, options);
    };
    view.change({ queued: [...view.draft.queued, question] });
    return this.#enqueue(start, { id, reading }, isEdit).finally(dequeue);
  }

  regenerate(...args: Parameters<AbstractChat<M>["regenerate"]>): Promise<void> {
    return this.#enqueue(() => {
      const unseen = this.#view.current.lines.filter(({ turn }) => this.#isUnseen(this.#current, turn));
      const all = this.#view.withBlanks;
      const seen = all.filter((message) => !unseen.some((line) => line.message === message));
      this.#state.messages = args[0]?.messageId === undefined && seen.length > 0 ? seen : all;
      return this.#sdk.regenerate(...args);
    });
  }

  async addToolOutput(output: ToolOutput<M>): Promise<void> {
    const result = { state: output.state ?? "output-available", output: output.output, errorText: output.errorText };
    const matches: ToolMatch = (part) => part.toolCallId === output.toolCallId;
    await this.#addResult(matches, result, () => this.#sdk.addToolOutput(output));
  }

  async addToolApprovalResponse(...args: Parameters<AbstractChat<M>["addToolApprovalResponse"]>): Promise<void> {
    const [{ id, approved, reason }] = args;
    const result = { state: "approval-responded", approval: { approved, reason } };
    await this.#addResult((part) => part.approval?.id === id, result, () => this.#sdk.addToolApprovalResponse(...args));
  }

  /** Stops all open turns, on all devices. If the own one is not open yet, it waits for that. */
  async stop(): Promise<void> {
    const [view, calls] = [this.#view, [...this.#calls]];
    // A question that is just being sent must reach the other devices.
    if ((calls.length > 0 || this.#own) && !this.#own?.opening) await new Promise((resume) => { setTimeout(resume); });
    const [own, { open }] = [this.#own, view.turns];
    // Calls behind an answer go on, so that a stop can interrupt it for the next question.
    if (!own?.opening && open.length === 0) for (const call of calls) call.isStopped = true;
    this.#pending += 1;
    void this.#sdk.stop();
    view.change({ isStopped: true, isAccepted: true });
    const early = own?.turn ? undefined : own?.opening?.then((turn) => turn && this.#stopTurn(turn), () => {});
    const stopping = open.map((turn) => this.#stopTurn(turn));
    await Promise.all([...stopping, early && view.race(early, () => false, OPENING_MS)]);
    await view.until(() => !own || this.#own !== own, NEWS_MS);
    this.#pending -= 1;
    view.show();
  }

  /** Replaces the messages on this device, and in its next request. It removes no turn. */
  setMessages(messages: M[] | ((messages: M[]) => M[])): void {
    const view = this.#view;
    const next = typeof messages === "function" ? messages(this.messages) : messages;
    const { questions, queued } = view.draft;
    view.setMessages(next.filter((message) => !queued.includes(message)));
    const remain = questions.some(({ id }) => next.some((message) => message.id === id));
    view.change(remain || this.#isBusy ? {} : { questions: [], replaces: [] });
    view.show();
  }

  clearError(): void {
    [this.#cleared, this.#failure] = [this.#view.turns.all.at(-1)?.error, undefined];
    this.#sdk.clearError();
    this.#view.change({ isAccepted: true });
    this.#view.show();
  }

  /** Loads older turns, if there are any. */
  async loadOlder(): Promise<void> {
    const view = this.#view;
    await view.turns.loadOlder();
    await view.until(() => view.isClosed || view.turns.loading || view.isBuilt);
  }

  /**
   * Stops following the channel. Answers go on, and a new chat in this tab continues with their tools.
   * Questions that are still waiting fail, and that chat shows them.
   */
  close(): void {
    for (const end of this.#ends.splice(0)) end();
    this.#view.close();
    if (this.#own?.opening) void this.#sdk.stop();
  }

  get #isBusy(): boolean {
    return this.#state.status === "submitted" || this.#state.status === "streaming";
  }

  #newSdk(id = this.#options.id): Chat<M> {
    const options = this.#options;
    return new Chat({
      ...options, id, state: this.#state,
      transport: { sendMessages: (request) => this.#send(request), reconnectToStream: async () => null },
      onToolCall: (call) => this.#toolCalled(call),
      onData: (part) => (this.#view.draft.isFinished ? undefined : options.onData?.(part)),
      onFinish: (event) => this.#finished(event),
      sendAutomaticallyWhen: (event) => this.#decide(event),
    });
  }

  /** The SDK continues the answer of its last approval, although another device may have done that. */
  #forgetUsedApproval(): void {
    const answer = this.#state.messages.find(({ id }) => id === this.#approved);
    if (!answer || answer.parts.some((part) => isToolUIPart(part) && part.state === "approval-responded")) return;
    [this.#sdk, this.#approved] = [this.#newSdk(this.#sdk.id), undefined];
  }

  /** Runs a call after the earlier ones, and after the files of the question that is shown for it are read. */
  #enqueue(start: () => Promise<void>, shown?: { id: string; reading: Promise<void> }, needsTurns = !shown) {
    const [view, { client }, reading] = [this.#view, this.#view.channel, shown?.reading];
    const seen = this.loading ? undefined : new Set(view.turns.all);
    const call: Waiting<M> = { isStopped: false, seen, questionId: shown?.id, author: client.getIdentity().author };
    const isReady = () => (needsTurns ? view.isBuilt : !client.asking);
    const mayStart = () => !this.#isBusy && this.#pending === 0 && (call.isStopped || isReady());
    const run = async () => {
      await reading;
      do await view.until(() => mayStart() || (view.problem && !this.#isBusy)); while (this.#isBusy);
      if (!this.#calls.has(call) || (call.isStopped && !reading)) return;
      [this.#current, this.#state.messages] = [call, view.plain];
      await start();
      // The SDK stops reading at an error or a stop, before the turn has ended.
      const isOpen = () => view.turns.open.some((turn) => this.#requests.has(turn.payload.request));
      await view.until(() => view.problem ?? this.#failure ?? !(isOpen() || view.turns.isBehind));
    };
    reading?.catch(() => {}); // run reports it
    this.#calls.add(call);
    const done = this.#queue.then(run).finally(() => {
      this.#calls.delete(call);
      this.#current = undefined;
      view.show();
    });
    this.#queue = done.catch(() => {});
    view.show();
    return done;
  }

  #isUnseen(call: Waiting<M> | undefined, turn: Turn<M> | undefined): boolean {
    return Boolean(call?.seen && turn && !call.seen.has(turn) && !this.#requests.has(turn.payload.request));
  }

  /** Notes the result of a tool, so that it lasts until a turn has it, and passes it to the SDK. */
  async #addResult(matches: ToolMatch, result: Omit<ToolResult, "messageId" | "toolCallId">, pass: () => unknown) {
    const view = this.#view;
    // The SDK would continue an answer that is still being written for another device.
    const isForeign = () => view.current.lines.some(({ message, turn }) =>
      turn?.isOpen && !this.#requests.has(turn.payload.request) && toolOf(message, matches));
    const mustWait = () => !view.problem && (isForeign() || (view.turns.isBehind && !this.#isBusy));
    if (mustWait()) await view.until(() => !mustWait());
    if (!this.#isBusy && this.#pending === 0) this.#state.messages = view.plain;
    const message = this.#state.messages.findLast((each) => toolOf(each, matches));
    const toolCallId = message && toolOf(message, matches)?.toolCallId;
    if (message && toolCallId) {
      const isOutdated = (other: ToolResult) => other.toolCallId === toolCallId && other.messageId === message.id
        && !other.approval && !result.approval;
      const others = view.draft.results.filter((other) => !isOutdated(other));
      if (result.approval) this.#approved = message.id;
      const added = { ...result, messageId: message.id, toolCallId };
      view.override?.addResult(added);
      view.change({ results: [...others, added] });
    }
    await pass();
  }

  #toolCalled(call: Parameters<Callback<M, "onToolCall">>[0]): void | PromiseLike<void> {
    const { toolCallId } = call.toolCall;
    const answer = this.#state.messages.findLast((each) => toolOf(each, (part) => part.toolCallId === toolCallId));
    const result = this.#view.draft.results.find((each) =>
      each.toolCallId === toolCallId && each.messageId === answer?.id && !each.approval);
    if (!result) return this.#options.onToolCall?.(call);
    // The tool has run before a reload.
    return void this.#sdk.addToolOutput(result as unknown as ToolOutput<M>);
  }

  /** Asks `sendAutomaticallyWhen`, and keeps waiting calls from starting at the same time as the SDK. */
  async #decide(event: Parameters<Callback<M, "sendAutomaticallyWhen">>[0]): Promise<boolean> {
    if (!this.#options.sendAutomaticallyWhen) return false;
    this.#pending += 1;
    try {
      return await this.#options.sendAutomaticallyWhen(event) && !this.#isBusy;
    } finally {
      setTimeout(() => {
        this.#pending -= 1;
        this.#view.show();
      });
    }
  }

  /** The SDK's transport: asks the backend to open a turn, and returns the stream of its answer. */
  async #send(options: SendOptions<M>): Promise<ReadableStream<UIMessageChunk>> {
    const [waiting, adopted] = [this.#current, this.#adopted];
    const own = new Request(this.#view, adopted?.turn.payload.request ?? randomId());
    [this.#own, this.#current, this.#adopted, this.#failure] = [own, undefined, undefined, undefined];
    this.#requests.add(own.id);
    this.#locks.take(own.id);
    if (waiting) this.#calls.delete(waiting);
    const call: Call<M> = {
      isStopped: () => Boolean(waiting?.isStopped || options.abortSignal?.aborted),
      isUnseen: (turn) => this.#isUnseen(waiting, turn),
    };
    if (adopted) own.opening = Promise.resolve(adopted.turn);
    this.#state.messages = adopted?.messages ?? await own.send(options, call, () => this.#options.transport);
    if (!own.update()) void this.#sdk.stop();
    return own.stream;
  }

  #finished(event: Parameters<Callback<M, "onFinish">>[0]): void {
    const [view, own] = [this.#view, this.#own];
    const { isFinished, results, questions } = view.draft;
    this.#own = undefined;
    if (view.isClosed) return;
    if (own && !this.#requests.has(own.id)) { // it was made for the previous member
      this.#state.messages = [];
      return;
    }
    if (own?.turn) {
      // After a reload, tools may have to go on.
      const hasTools = event.message.parts.some((part) => isToolUIPart(part) && part.state === "input-available");
      const goesOn = !event.isAbort && !event.isError && (hasTools || results.length > 0);
      view.change({ request: goesOn ? own.id : undefined, isFinished: goesOn });
    } else if (own && event.isError) {
      this.#requests.delete(own.id); // its turn may still arrive
    } else if (questions.length > 0) {
      view.change({ isAccepted: true });
    }
    if (!isFinished) this.#options.onFinish?.(event);
  }

  async #stopTurn(turn: Turn<M>): Promise<void> {
    const view = this.#view;
    try {
      await view.channel.stop(turn.mid);
      await view.until(() => view.isClosed || (!view.turns.open.includes(turn) && view.isBuilt), NEWS_MS);
    } catch (error) {
      this.#failure = error as Error;
    }
  }

  #received(isNew: boolean): void {
    // An error belongs to the turn before, unless it is that of a question which is still not sent.
    if (isNew && this.#view.draft.questions.length === 0) this.#sdk.clearError();
    if (this.#own?.update() === false) void this.#sdk.stop();
  }

  /** Lets the SDK read this tab's last turn if it has not, as after a reload. */
  #adopt(): void {
    const view = this.#view;
    const { request = "", isFinished, isStopped } = view.draft;
    const turn = view.turns.find(request);
    if (!turn || this.#requests.has(request) || this.#isBusy || view.isClosed || !view.isBuilt) return;
    const holder = this.#locks.take(request);
    if (holder === "tab") view.change({ request: undefined }); // this one is its duplicate
    if (holder !== "self") return;
    this.#requests.add(request);
    const { lines } = view.current;
    const index = lines.findLastIndex((line) => line.turn === turn);
    if (isStopped && turn.isOpen) void this.#stopTurn(turn); // the reload came between the stop and the turn
    const isOutdated = index < lines.length - 1 && (isFinished || !["open", "done"].includes(turn.state));
    if (isStopped || isOutdated || index < 0) return;
    const start = turn.base ?? turn.payload.message;
    const before = lines.slice(0, index).map(({ message }) => message).filter(({ id }) => id !== start.id);
    this.#adopted = { turn, messages: [...before, start] };
    // With other messages, the SDK might continue an earlier answer.
    this.#state.messages = [start];
    void this.#sdk.sendMessage();
  }

  /** Forgets everything of the previous member. The questions since `connect` are those of the next one. */
  #reset(): void {
    const identity = this.#view.channel.client.getIdentity();
    [this.#failure, this.#cleared, this.#approved] = [undefined, undefined, undefined];
    for (const call of this.#calls) {
      if (identity.standingOf(call.author) === "pending" && call.questionId !== undefined) continue;
      call.isStopped = true;
      this.#calls.delete(call);
    }
    this.#requests.clear();
    this.#state.messages = [];
    void this.#sdk.stop();
    this.#sdk.clearError();
    this.#view.reset([...this.#calls].map(({ questionId }) => questionId));
  }
}
