// Makes the messages of a chat from its turns. A turn adds a question with its answer, or continues an
// answer. It only removes the messages that it names, so turns that a device has not seen stay.

import { isToolUIPart, type UIMessage } from "ai";
import { isState, type ToolResult, type TurnRequest } from "./ai-payload.js";
import type { Turn } from "./ai-turn.js";
import { fieldsOf } from "./pack.js";

/** A message, and the turn that has last written it. */
export interface Line<M extends UIMessage> {
  readonly message: M;
  readonly turn?: Turn<M>;
}

/** What a turn, or a device that is about to send one, changes before its answer. */
export interface Changes<M extends UIMessage> {
  readonly replaces: readonly string[];
  readonly questions: readonly M[];
  readonly results: readonly ToolResult[];
}

type Part = UIMessage["parts"][number];

/** Names a line for `replaces`. An edit keeps a message's id, so the id alone would not do. */
export const nameOf = <M extends UIMessage>({ message, turn }: Line<M>): string =>
  `${turn?.payload.request ?? ""}/${message.id}`;

/** Whether a tool call has an output or an error. A member may have written it, with any `state`. */
export const hasOutput = (part: Part): boolean => String(fieldsOf(part).state).startsWith("output-");

/** Returns a part with a result, or the same one if it waits for none. */
function withResult(part: Part, { toolCallId, state, output, errorText, approval }: ToolResult): Part {
  if (!isToolUIPart(part) || part.toolCallId !== toolCallId) return part;
  const { approval: before, ...rest } = part;
  const isAsking = part.state === "approval-requested" && typeof approval?.approved === "boolean";
  const response = isAsking ? { ...before, approved: approval.approved, reason: approval.reason } : before;
  if (state === "approval-responded") return isAsking ? { ...rest, state, approval: response } as Part : part;
  const isSettled = hasOutput(part) && !fieldsOf(part).preliminary;
  if (isSettled || (state !== "output-available" && state !== "output-error")) return part;
  const isRepeated = part.state === state && JSON.stringify(part.output) === JSON.stringify(output);
  const granted = response?.approved && { approval: response };
  return isRepeated ? part : { ...rest, ...granted, state, output, errorText } as Part;
}

/** Returns a message with some results, or the same one if none of them is new. */
export function withResults<M extends UIMessage>(message: M, results: readonly ToolResult[]): M {
  const own = results.filter(({ messageId }) => messageId === message.id);
  const parts = message.parts.map((part) => own.reduce(withResult, part));
  return parts.every((part, index) => part === message.parts[index]) ? message : { ...message, parts };
}

/** Returns the latest results first, because some models use a call's id again in later steps. */
const resultsOf = (message: UIMessage): ToolResult[] =>
  message.parts.filter(isToolUIPart).toReversed().map((part) => ({ ...part, messageId: message.id }));

/** Removes the `metadata.state` that earlier releases have sent with an answer. */
function withoutState<M extends UIMessage>(message: M): M {
  const { state, ...metadata } = fieldsOf(message.metadata);
  return isState(state) ? { ...message, metadata: Object.keys(metadata).length > 0 ? metadata : undefined } : message;
}

/** Remembers the messages that were derived from others, so that unchanged ones keep their identity. */
export class Derived<M extends UIMessage> {
  #byCause = new WeakMap<object, { from: M; message: M }>();

  get(cause: object, from: M, derive: () => M): M {
    const known = this.#byCause.get(cause);
    const message = known?.from === from ? known.message : derive();
    this.#byCause.set(cause, { from, message });
    return message;
  }
}

export class Conversation<M extends UIMessage> {
  lines: Line<M>[];
  #derived: Derived<M>;
  #hasOlder: boolean;
  /** Whether a turn was deleted. Then a missing message need not be in an older turn. */
  #hasHole = false;
  /** Whether a turn has had `replaces`. Chats of earlier releases have none. */
  #isStrict = false;

  /** `earlier` has the messages from before the channel. A turn is undefined if it was deleted. */
  constructor(earlier: readonly M[], turns: readonly (Turn<M> | undefined)[], hasOlder: boolean, derived: Derived<M>) {
    this.#derived = derived;
    this.#hasOlder = hasOlder;
    // An app that stores its chats passes those messages, too, that the turns have.
    const asked = new Set(turns.flatMap((turn) => (turn?.payload.replaces ? questionsOf(turn.payload) : [])).map(idOf));
    const overlap = earlier.findIndex(({ id }) => asked.has(id));
    const isApart = hasOlder && turns.find(Boolean)?.payload.replaces;
    const kept = overlap >= 0 ? earlier.slice(0, overlap) : isApart ? [] : earlier;
    this.lines = kept.map((message) => ({ message }));
    for (const turn of turns) {
      this.#hasHole ||= !turn;
      if (turn) this.#add(turn);
    }
  }

  /** Applies changes, and returns the index for the answer to their last question. */
  change({ replaces, questions, results }: Changes<M>, turn?: Turn<M>): number {
    const names = new Set(replaces);
    // A device that has not loaded a message's turn only knows its id.
    const isReplaced = (line: Line<M>) => names.has(nameOf(line)) || names.has(`/${line.message.id}`);
    let at = this.lines.findIndex(isReplaced);
    const [first] = replaces;
    const isKnown = (line: Line<M>) => nameOf(line) === first || line.message.id === questions[0]?.id;
    if (first !== undefined && this.#mayBeOlder && !this.lines.some(isKnown)) at = this.#start;
    this.lines = this.lines.filter((line) => !isReplaced(line));
    if (at < 0) at = this.lines.length;
    for (const result of results) this.#addResult(result);
    for (const question of questions) at = this.#addQuestion(question, at, turn);
    return at;
  }

  get #mayBeOlder(): boolean {
    return this.#hasOlder && !this.#hasHole;
  }

  /** The index at which the lines of turns begin. */
  get #start(): number {
    const index = this.lines.findIndex(({ turn }) => turn);
    return index < 0 ? this.lines.length : index;
  }

  #indexOf(id: string | null): number {
    return this.lines.findLastIndex(({ message }) => message.id === id);
  }

  #add(turn: Turn<M>): void {
    const { message, replaces, results = [] } = turn.payload;
    this.#isStrict ||= Boolean(replaces);
    const beforeCut = this.lines[this.#indexOf(message.id)];
    if (!replaces) this.#cut(turn.payload);
    const at = this.change({ replaces: replaces ?? [], questions: questionsOf(turn.payload), results }, turn);
    const continued = replaces ? this.lines[this.#indexOf(message.id)] : beforeCut;
    if (message.role === "assistant") return this.#continue(turn, continued);
    turn.read(undefined);
    if (turn.answer) this.lines.splice(at, 0, { message: turn.answer, turn });
  }

  /** Removes what a turn of an earlier release replaces: everything after the message that it follows. */
  #cut({ message, after }: TurnRequest<M>): void {
    const [previous, same] = [this.#indexOf(after), this.#indexOf(message.id)];
    if (previous >= 0) this.lines.length = previous + 1;
    else if (after === null || this.#mayBeOlder) this.lines.length = 0;
    else if (same >= 0) this.lines.length = same;
  }

  #addResult(result: ToolResult): void {
    const index = this.#indexOf(result.messageId);
    const line = this.lines[index];
    if (!line) return;
    const message = this.#derived.get(result, line.message, () => withResults(line.message, [result]));
    this.lines[index] = { ...line, message };
  }

  /** Adds a question at an index, unless the chat has it, and returns the index for what follows it. */
  #addQuestion(question: M, at: number, turn: Turn<M> | undefined): number {
    const index = turn && !turn.payload.replaces ? -1 : this.#indexOf(question.id);
    const other = this.lines[index]?.message;
    if (other?.role === "user" && JSON.stringify(other.parts) === JSON.stringify(question.parts)) {
      const next = this.lines.findIndex(({ message }, i) => i > index && message.role !== "assistant");
      return next < 0 ? this.lines.length : next;
    }
    // Two devices have edited it at the same time, and both versions stay.
    const renamed = () => ({ ...question, id: `${question.id}-${turn?.payload.request ?? "unsent"}` });
    this.lines.splice(at, 0, { message: other ? this.#derived.get(question, question, renamed) : question, turn });
    return at + 1;
  }

  #continue(turn: Turn<M>, continued: Line<M> | undefined): void {
    const isOlder = !continued && Boolean(turn.payload.replaces) && this.#mayBeOlder;
    const base = this.#baseOf(turn, continued?.message);
    if (!continued?.turn?.isBehind) turn.read(base);
    const line = { message: turn.answer ?? base, turn };
    const index = continued ? this.lines.indexOf(continued) : -1;
    if (index >= 0) this.lines[index] = line;
    else this.lines.splice(isOlder ? this.#start : this.lines.length, 0, line);
  }

  /** Returns what a turn continues. A member has written its `message`, so only the tools in it count. */
  #baseOf(turn: Turn<M>, continued: M | undefined): M {
    const { message } = turn.payload;
    if (!this.#isStrict) return this.#derived.get(message, message, () => withoutState(message));
    if (continued) return this.#derived.get(message, continued, () => withResults(continued, resultsOf(message)));
    const tools = message.parts.filter(isToolUIPart);
    const only = (parts: Part[]) => () => ({ ...message, metadata: undefined, parts });
    // The turn that has made the calls may have expired. Elsewhere, their results could be invented.
    if (this.#start === this.lines.length) return this.#derived.get(message.parts, message, only(tools));
    return this.#derived.get(turn, message, only(tools.filter((part) => !hasOutput(part))));
  }
}

const idOf = ({ id }: UIMessage) => id;

export const questionsOf = <M extends UIMessage>({ unsent = [], message }: TurnRequest<M>): M[] =>
  [...unsent, ...(message.role === "user" ? [message] : [])];
