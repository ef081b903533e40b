// What one device knows of a chat: the messages of the turns, and then what it has not sent yet.

import type { UIMessage } from "ai";
import { Conversation, Derived, type Line, questionsOf, withoutState } from "./conversation.js";
import { type Draft, DraftStore, EMPTY } from "./draft.js";
import type { Passing } from "./feed.js";
import { Override } from "./override.js";
import { isBlank, type Turn } from "./turn.js";
import { Turns } from "./turns.js";
import type { Channel } from "../channel/channel.js";
import { StarlingError } from "../base/errors.js";
import type { OpenState } from "../base/types.js";

interface Listeners<M extends UIMessage> {
  /** The channel has changed. `isNew` says whether it has another last turn. */
  received(isNew: boolean): void;
  passed(turn: Turn<M>, chunks: readonly Passing[]): void;
  /** Anything may have changed. */
  changed(): void;
}

interface Snapshot<M extends UIMessage> {
  /** The lines of the channel, and the same with the draft. */
  stored: readonly Line<M>[];
  lines: readonly Line<M>[];
  /** What the app sees. Answers have `metadata.state`. */
  messages: M[];
  loading: boolean;
}

export class View<M extends UIMessage> {
  readonly channel: Channel;
  readonly turns: Turns<M>;
  draft: Draft<M>;
  /** The messages that the app has set instead, until the next turn. */
  override: Override<M> | undefined;
  /** Whether the channel may have had turns while this device was not connected. */
  wasAway = false;
  isClosed = false;
  #listeners: Listeners<M>;
  #earlier: readonly M[];
  /** Once the client has forgotten a member: the only one who may see `#earlier`, or "" for nobody. */
  #owner: string | undefined;
  #store: DraftStore<M>;
  #snapshot: Snapshot<M> = { stored: [], lines: [], messages: [], loading: true };
  #isStale = true;
  #last: Turn<M> | undefined;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #waiting = new Set<() => void>();
  #derived = new Derived<M>();
  #labelled = new WeakMap<M, { state: OpenState; message: M }>();

  constructor(channel: Channel, { messages = [], limit }: { messages?: M[]; limit?: number }, listeners: Listeners<M>) {
    this.channel = channel;
    this.#listeners = listeners;
    this.#earlier = messages;
    this.#store = new DraftStore(channel);
    this.draft = this.#store.open();
    this.turns = new Turns(channel, limit, {
      changed: () => this.#received(), grown: () => this.showSoon(), passed: (...args) => listeners.passed(...args),
    });
  }

  get current(): Snapshot<M> {
    if (this.#isStale && !this.isClosed) this.#update();
    return this.#snapshot;
  }

  /** The messages for the SDK and the route, which must only get the metadata that it has written. */
  get plain(): M[] {
    return this.withBlanks.filter((message) => !isBlank(message));
  }

  /** The same with the answers that have ended before they began. They are only there for their state. */
  get withBlanks(): M[] {
    const { lines } = this.current;
    const own = this.override?.apply(lines, ({ message }) => message);
    if (!own) return lines.map(({ message }) => message);
    const labelled = lines.filter((line) => this.#label(line) !== line.message);
    const ids = new Set(labelled.map(({ message }) => message.id));
    return own.map((message) => (ids.has(message.id) ? withoutState(message) : message));
  }

  /** Whether the messages show all turns, and it is known that their member is still signed in. */
  get isBuilt(): boolean {
    return !this.current.loading && !this.turns.isBehind && !this.channel.client.asking;
  }

  /** Why waiting for the channel has no use, if so. */
  get problem(): Error | undefined {
    if (this.isClosed) return new StarlingError("closed", "the chat was closed before the question was sent");
    const { asking, status: { phase, error } } = this.channel.client;
    if (asking) return undefined; // The next member may be allowed to join.
    return this.channel.error ?? (phase === "failed" ? error ?? undefined : undefined);
  }

  /** Shows other messages, until the next turn. */
  setMessages(messages: readonly M[]): void {
    this.override = new Override(messages, this.current.lines.map((line) => this.#label(line)), this.turns.open);
  }

  change(changes: Partial<Draft<M>>): void {
    this.draft = { ...this.draft, ...changes };
    if (!this.isClosed) this.#store.save(this.draft);
    this.showSoon();
  }

  /** Reports a change together with the next ones. */
  showSoon(): void {
    this.#isStale = true;
    this.#timer ??= setTimeout(() => this.show());
  }

  show(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    if (!this.isClosed) this.#update();
    for (const check of this.#waiting) check();
    this.#listeners.changed();
  }

  /** Waits for a condition, which is tested after each change. Returns false if the time is over before. */
  async until(isMet: () => unknown, ms?: number): Promise<boolean> {
    return Boolean(isMet()) || new Promise((resolve) => {
      const end = (result: boolean) => {
        clearTimeout(timer);
        this.#waiting.delete(check);
        resolve(result);
      };
      const check = () => isMet() && end(true);
      const timer = ms === undefined ? undefined : setTimeout(() => end(false), ms);
      this.#waiting.add(check);
    });
  }

  /** Returns the result of a promise, or nothing if a condition is met or the time is over before. */
  async race<T>(promise: Promise<T>, isOver: () => unknown, ms?: number): Promise<T | undefined> {
    let isSettled = false;
    const settle = () => {
      isSettled = true;
      this.show();
    };
    promise.then(settle, settle);
    await this.until(() => isSettled || isOver(), ms);
    return isSettled ? promise : undefined;
  }

  /** Drops what the channel does not have, before the `reset` of a sign-out. */
  discard(): void {
    [this.#earlier, this.draft] = [[], EMPTY];
  }

  /** Hides everything until the same member is back, except for the queued questions of the next one. */
  reset(nextIds: readonly unknown[]): void {
    const { queued } = this.draft;
    const next = queued.filter(({ id }) => nextIds.includes(id));
    this.#owner ??= this.#store.member ?? "";
    this.#store.putAside({ ...this.draft, queued: queued.filter((question) => !next.includes(question)) });
    [this.override, this.draft] = [undefined, { ...EMPTY, queued: next }];
    this.showSoon();
  }

  close(): void {
    this.#snapshot = this.current;
    this.isClosed = true;
    this.turns.close();
    this.showSoon();
  }

  #received(): void {
    if (this.channel.state !== "joined" && !this.#snapshot.loading) this.wasAway = true;
    this.draft = this.#store.claim(this.draft);
    const { request, questions, sent } = this.draft;
    const own = this.turns.find(request)?.payload;
    if (own && sent.length > 0) this.change({ sent: [] });
    if (own && questions.some(({ id }) => id === own.message.id)) {
      const asked = new Set(questionsOf(own).map(({ id }) => id));
      this.change({ questions: questions.filter(({ id }) => !asked.has(id)), replaces: [] });
    }
    const last = this.turns.all.at(-1);
    const isNew = last !== this.#last;
    if (isNew) this.override = undefined;
    this.#last = last;
    this.#isStale = true;
    this.#listeners.received(isNew);
    this.show();
  }

  #update(): void {
    this.#isStale = false;
    const { turns, draft } = this;
    const earlier = this.#owner === undefined || this.#owner === this.#store.member ? this.#earlier : [];
    const conversation = new Conversation(earlier, turns.all, turns.more, this.#derived);
    // Otherwise, questions would appear before their whole answers. Building those takes only a moment.
    const { loading } = this.#snapshot;
    if (turns.all.some((turn) => turn?.isBehind && !turn.isLive && (loading || !turn.answer))) return;
    const stored = [...conversation.lines];
    conversation.change({ ...draft, results: [...draft.results, ...draft.sent] });
    const { lines } = conversation;
    const [before, label] = [this.#snapshot.messages, (line: Line<M>) => this.#label(line)];
    const all = [...this.override?.apply(lines, label) ?? lines.map(label), ...draft.queued];
    const isSame = all.length === before.length && all.every((message, index) => message === before[index]);
    this.#snapshot = { stored, lines, messages: isSame ? before : all, loading: turns.loading };
  }

  /** Adds the turn's state to an answer, unless the app's metadata leaves no room for it. */
  #label({ message, turn }: Line<M>): M {
    const metadata = message.metadata ?? {};
    const hasRoom = typeof metadata === "object" && !Array.isArray(metadata) && !("state" in metadata);
    if (!turn || message.role !== "assistant" || !hasRoom) return message;
    const known = this.#labelled.get(message);
    // The answer of a turn that has just ended is still that of the open one.
    const state = turn.isBehind ? known?.state ?? "open" : turn.state;
    if (known?.state === state) return known.message;
    const labelled = { ...message, metadata: { ...metadata, state } };
    this.#labelled.set(message, { state, message: labelled });
    return labelled;
  }
}
