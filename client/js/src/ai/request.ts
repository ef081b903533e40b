// One request of the SDK's chat: from noting it in the draft until the SDK has read its turn.

import { type ChatTransport, isToolUIPart, type UIMessage, type UIMessageChunk } from "ai";
import { hasOutput, lengthOf, nameOf, withResults } from "./conversation.js";
import { Feed, type Passing } from "./feed.js";
import type { ToolResult, TurnRequest } from "./payload.js";
import { type SendOptions, sendTurn } from "./route.js";
import { isBlank, type Turn } from "./turn.js";
import type { View } from "./view.js";
import { StarlingError } from "../base/errors.js";
import { fieldsOf } from "../base/pack.js";

/** How long a turn may take to arrive after the backend has answered. */
export const OPENING_MS = 15_000;
/** How long to wait for news that is already on its way. */
export const NEWS_MS = 2_000;

/** The share of a turn that a page uses. The rest is for the answer. */
const PAGE_SHARE = 1 / 2;
/** The same if the turn takes only one failed question or result along, which could not be sent otherwise. */
const SINGLE_SHARE = 15 / 16;
/** A failed question beyond this share has probably failed for its size, and would fail all later requests. */
const QUESTION_SHARE = 7 / 8;

/** The SDK takes this error for a stop. */
const aborted = () => new DOMException("the request was stopped", "AbortError");

const bytesOf = (value: object) => new Blob([JSON.stringify(value)]).size;

/** What a request knows of the user's call. */
export interface Call<M extends UIMessage> {
  isStopped(): boolean;
  /** Whether a turn has come from another device since. */
  isUnseen(turn: Turn<M> | undefined): boolean;
}

export class Request<M extends UIMessage> {
  readonly id: string;
  /** Set once the route is asked. It resolves to the turn, or to nothing if another device was faster. */
  opening: Promise<Turn<M> | undefined> | undefined;
  turn: Turn<M> | undefined;
  #view: View<M>;
  #feed: Feed | undefined;

  constructor(view: View<M>, id: string) {
    this.#view = view;
    this.id = id;
  }

  /** The chunks of the answer. It throws if there is no turn. */
  get stream(): ReadableStream<UIMessageChunk> {
    if (!this.#feed) throw aborted();
    return this.#feed.stream;
  }

  /** Asks the route to open a turn, and waits for that. Returns the messages that the model gets. */
  async send(options: SendOptions<M>, call: Call<M>, transport: () => ChatTransport<M> | undefined): Promise<M[]> {
    const view = this.#view;
    const override = view.override && options.messages.filter((each) => !isBlank(each));
    const message = this.#note(options, call);
    const isAnswer = message.role === "assistant";
    const source = () => view.current.stored.findLast((line) => line.message.id === message.id)?.turn;
    // The SDK can be faster with an answer than the view.
    if (isAnswer && view.turns.isBehind) await view.until(() => view.isClosed || !view.turns.isBehind);
    const continued = isAnswer ? source() : undefined;
    const isOvertaken = () => isAnswer && source() !== continued;
    view.override = undefined;
    view.show();
    await this.#awaitTurns(isAnswer, () => continued?.isOpen, call);
    const isExpired = continued && await view.race(view.turns.isExpired(continued), () => call.isStopped());
    if (isOvertaken() || call.isStopped()) throw aborted();
    if (isExpired && view.turns.hasGapAfter(continued)) {
      throw new Error("the answer has expired, and another device may have continued it: ask again");
    }

    const isTooLarge = (question: M) => bytesOf(question) > this.#share(QUESTION_SHARE);
    const dropped = isAnswer ? [] : view.draft.questions.slice(0, -1).filter(isTooLarge);
    view.change({ questions: view.draft.questions.filter((question) => !dropped.includes(question)) });
    const takes = this.#roomBeside(message);
    const failed = isAnswer ? [] : view.draft.questions.slice(0, -1);
    const unsent = failed.filter(takes);
    const left = [...dropped, ...failed.filter((question) => !unsent.includes(question))];
    const all = (override ?? view.plain).filter(({ id }) => !left.some((question) => question.id === id));
    const lastId = isAnswer ? options.messages.at(-1)?.id : message.id;
    const end = all.findLastIndex(({ id }) => id === lastId) + 1;
    // If another device has edited the question meanwhile, the view has this version under another id.
    const messages = isAnswer ? all.slice(0, end || undefined) : [...all.slice(0, end - 1), message];
    const latest = messages.findLast(({ id }) => id === message.id) ?? message;
    // Devices that have come since only know an expired answer from the app, and must have the same key.
    const turn = this.#turnOf(latest, isExpired ? undefined : continued, unsent, takes);
    this.opening = this.#open(sendTurn(transport(), { ...options, messages }, turn), turn, isOvertaken);
    await view.race(this.opening, () => call.isStopped());
    return messages;
  }

  /** Passes the turn on to `stream`. Returns false if the SDK must stop reading that. */
  update(): boolean {
    const turn = this.opening && this.#view.turns.find(this.id);
    if (!turn) return !this.turn; // it was deleted
    this.turn = turn;
    this.#feed ??= new Feed(turn.payload, true);
    const lastType = fieldsOf(turn.payload.items.at(-1)).type;
    // If the model was cut off, the SDK's chat would read to the end.
    if (turn.state === "stopped" && lastType !== "abort" && lastType !== "finish") return false;
    if (turn.isOpen) this.#feed.grow(turn.payload);
    else this.#feed.end(turn.payload, turn.error?.message);
    return true;
  }

  pass(turn: Turn<M>, chunks: readonly Passing[]): void {
    if (turn === this.turn) this.#feed?.pass(chunks);
  }

  /** Notes in the draft what the request changes, and returns the message that it is about. */
  #note({ trigger, messageId, messages }: SendOptions<M>, call: Call<M>): M {
    const view = this.#view;
    const isRegeneration = trigger === "regenerate-message";
    const named = messages.findLast(({ id }) => id === messageId) ?? messages.at(-1);
    const message = isRegeneration ? messages.findLast(({ role }) => role === "user") : named;
    if (!message) throw new StarlingError("invalid_options", "the chat has no question to answer");
    const { lines, stored } = view.current;
    view.change({ request: this.id, isFinished: false, isStopped: false, isAccepted: false });
    if (message.role === "assistant") return message;

    const firstId = isRegeneration ? message.id : messageId ?? message.id;
    const first = lines.findIndex((line) => line.message.id === firstId);
    const names = new Set(stored.map(nameOf));
    const replaced = first < 0 ? [] : lines.slice(first).filter(({ turn }) => !call.isUnseen(turn)).map(nameOf);
    const before = new Set(messages.slice(0, messages.indexOf(message)).map(({ id }) => id));
    view.change({
      replaces: [...new Set([...replaced.filter((name) => names.has(name)), ...view.draft.replaces])],
      questions: [...view.draft.questions.filter(({ id }) => before.has(id)), message],
      queued: view.draft.queued.filter(({ id }) => id !== message.id),
    });
    return message;
  }

  /**
   * Waits until this device has all turns, so that the model gets them. A connection can be dead without
   * anybody knowing, so before a tool may run, a gateway must confirm that nobody else has continued.
   */
  async #awaitTurns(mustConfirm: boolean, mustWait: () => unknown, call: Call<M>): Promise<void> {
    const view = this.#view;
    const isOver = () => call.isStopped() || view.problem;
    for (let needsCheck = mustConfirm; ;) {
      await view.until(() => isOver() || (view.channel.state === "joined" && view.isBuilt && !mustWait()));
      if (call.isStopped()) throw aborted();
      if (view.problem) throw view.problem;
      if (!needsCheck && !view.wasAway) return;
      view.wasAway = false;
      const patience = mustConfirm ? undefined : NEWS_MS;
      const { mid, isAnswered } = await view.race(view.turns.missing(), isOver, patience) ?? {};
      needsCheck = mid !== undefined || (mustConfirm && !isAnswered);
      const hasArrived = mid === undefined || await view.until(() => isOver() || view.turns.has(mid), OPENING_MS);
      if (!hasArrived) throw new StarlingError("timeout", `the latest turn of ${view.channel.name} has not arrived`);
    }
  }

  /** Returns the bytes in a share of the largest turn. */
  #share(share: number): number {
    return share * this.#view.channel.client.status.maxMessageBytes;
  }

  /** Returns a function that takes room for a value if the turn has it. Otherwise, a later turn will. */
  #roomBeside(message: M): (value: object) => boolean {
    let used = bytesOf(message);
    let limit = this.#share(SINGLE_SHARE);
    return (value) => {
      const bytes = bytesOf(value);
      if (used + bytes > limit) return false;
      used += bytes;
      limit = this.#share(PAGE_SHARE);
      return true;
    };
  }

  /** Leaves out what the channel has of a large answer, which would otherwise fill each further turn. */
  #shortened(message: M): Pick<TurnRequest<M>, "message" | "length"> {
    const stored = this.#view.current.stored.findLast((line) => line.message.id === message.id)?.message;
    if (message.role !== "assistant" || !stored || bytesOf(message) <= this.#share(PAGE_SHARE)) return { message };
    const known = new Set(stored.parts.filter(hasOutput).map((part) => JSON.stringify(part)));
    const parts = message.parts.filter((part) => isToolUIPart(part) && !known.has(JSON.stringify(part)));
    return { message: { ...message, parts }, length: lengthOf(message) };
  }

  #turnOf(message: M, continued: Turn<M> | undefined, unsent: M[], takes: (value: object) => boolean): TurnRequest<M> {
    const view = this.#view;
    const [{ lines, stored }, { draft }] = [view.current, view];
    const isNew = (result: ToolResult) => stored.some((line) => withResults(line.message, [result]) !== line.message);
    const all = [...draft.results, ...draft.sent].filter(isNew);
    const sent = all.filter((result) => result.messageId === message.id || takes(result));
    view.change({ results: all.filter((result) => !sent.includes(result)), sent });
    const isQuestion = message.role === "user";
    const results = sent.filter(({ messageId }) => messageId !== message.id);
    const names = new Set(stored.map(nameOf));
    const before = lines.slice(0, lines.findLastIndex((line) => line.message.id === message.id));
    return {
      ...this.#shortened(message),
      after: before.findLast((line) => names.has(nameOf(line)))?.message.id ?? null,
      request: this.id,
      // Devices that continue the same answer have the same key, so that only one of them opens a turn.
      key: isQuestion ? this.id : `after-${continued?.mid ?? encodeURIComponent(message.id)}`,
      replaces: isQuestion ? draft.replaces : [],
      ...(unsent.length > 0 && { unsent }),
      ...(results.length > 0 && { results }),
    };
  }

  /** Waits for the turn, or for that of another device with the same key. */
  async #open(sent: Promise<void>, { key }: TurnRequest<M>, isOvertaken: () => boolean): Promise<Turn<M> | undefined> {
    const view = this.#view;
    const isDecided = () => view.turns.find(this.id) ?? (isOvertaken() || view.isClosed);
    try {
      await view.race(sent, isDecided);
    } catch (error) {
      // If a proxy has repeated the request, its first attempt may have opened the turn.
      const missing = await view.race(view.turns.missing(), isDecided, NEWS_MS);
      if (missing?.mid || key !== this.id) await view.until(isDecided, NEWS_MS);
      if (!isDecided()) throw error;
    }
    for (let waited = 0; !await view.until(isDecided, 1_000);) {
      if (view.problem) throw view.problem;
      if (view.channel.state === "joined" && !view.turns.loading) waited += 1_000;
      if (waited >= OPENING_MS) throw new Error(`no turn in ${view.channel.name}: the backend must open one there`);
    }
    return view.turns.find(this.id);
  }
}
