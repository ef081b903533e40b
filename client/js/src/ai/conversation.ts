// Makes the messages of a chat from its turns. A turn adds a question with its answer, or continues an
// answer. It only removes the messages that it names, so turns that a device has not seen stay.

import { isToolUIPart, type UIMessage } from "ai";
import { defaultIdOf, isState, type ToolResult, type TurnRequest } from "./payload.js";
import type { Turn } from "./turn.js";
import { fieldsOf } from "../base/pack.js";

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
type Call = Extract<Part, { toolCallId: string }>;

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

const isContent = (part: Part) => part.type !== "step-start";

const textOf = (part: Part | undefined) => (part && "text" in part ? part.text : "");

/** Counts the parts of an answer. A backend's copy can have more steps than that of a page. */
export const lengthOf = ({ parts }: UIMessage): number => parts.filter(isContent).length;

/** Returns the beginning of an answer that an app has stored, because that may include later turns. */
function upTo<M extends UIMessage>(answer: M, length: number): M {
  const contents = answer.parts.filter(isContent);
  if (contents.length <= length) return answer;
  const end = answer.parts.findIndex((part) => part === contents[length - 1]) + 1;
  return { ...answer, parts: answer.parts.slice(0, end) };
}

/** Whether two parts are versions of one. A stop can drop the end of a text. */
function isSamePart(a: Part, b: Part): boolean {
  const [x, y] = [fieldsOf(a), fieldsOf(b)];
  const isSameText = textOf(a).startsWith(textOf(b)) || textOf(b).startsWith(textOf(a));
  return x.type === y.type && x.toolCallId === y.toolCallId && isSameText;
}

/** Restores what `upTo` has cut and no turn has written again, because a member has chosen the length. */
function withStored<M extends UIMessage>(answer: M, stored: M): M {
  const parts = [...answer.parts];
  let at = 0;
  for (const part of stored.parts.filter(isContent)) {
    const same = parts.findIndex((other, index) => index >= at && isSamePart(part, other));
    if (same < 0) parts.splice(at, 0, part);
    else if (textOf(part).length > textOf(parts[same]).length) parts[same] = part;
    at = Math.max(at, same) + 1;
  }
  return { ...answer, parts };
}

/** Returns the waiting tool calls that only a member's copy of an answer has, each once. */
function claimsOf(copy: UIMessage, answer: UIMessage | undefined): Call[] {
  const waiting = copy.parts.filter(isToolUIPart).filter((part) => !hasOutput(part));
  const claims = new Map(waiting.map((part) => [part.toolCallId, part]));
  for (const { toolCallId } of answer?.parts.filter(isToolUIPart) ?? []) claims.delete(toolCallId);
  return [...claims.values()];
}

/** Returns what a turn continues. A member has written its `message`, so only the results in it count. */
function baseOf<M extends UIMessage>(request: TurnRequest<M>, continued: Line<M> | undefined, claims: Call[]): M {
  const { message: copy, length = lengthOf(copy) } = request;
  const { message, turn } = continued ?? { message: { id: copy.id, role: copy.role, parts: [] as Part[] } as M };
  const known = withResults(turn ? message : upTo(message, length), resultsOf(copy));
  return claims.length > 0 ? { ...known, parts: [...known.parts, ...claims] } : known;
}

/** Removes the claimed calls that the backend has not answered: they may be invented. */
function withoutClaims<M extends UIMessage>(answer: M, claims: readonly Call[]): M {
  const calls = answer.parts.filter(isToolUIPart);
  const claimed = new Set<unknown>(claims.map((claim) => calls.find((call) => call.toolCallId === claim.toolCallId)));
  return { ...answer, parts: answer.parts.filter((part) => !claimed.has(part) || hasOutput(part)) };
}

/** Returns the lines that stay. A question stays with its answers, which would otherwise seem to answer another. */
function remaining<M extends UIMessage>(lines: readonly Line<M>[], isReplaced: (line: Line<M>) => boolean): Line<M>[] {
  let isAnswered = false;
  return lines.toReversed().filter((line) => {
    const isAnswer = line.message.role === "assistant";
    const stays = !isReplaced(line) || (!isAnswer && isAnswered);
    isAnswered = isAnswer && (isAnswered || stays);
    return stays;
  }).toReversed();
}

/** Returns the ids of the earlier messages that a turn refers to. */
function namedBy({ message, after, replaces, results = [] }: TurnRequest): unknown[] {
  const replaced = replaces?.map((name) => name.slice(name.indexOf("/") + 1)) ?? [after];
  return [message.id, ...replaced, ...results.map(({ messageId }) => messageId)];
}

/** Removes the `metadata.state` that a chat has added to an answer. */
export function withoutState<M extends UIMessage>(message: M): M {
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
  /** The app's copy of the answer that a turn continues, if no turn has its beginning. */
  #stored = new Map<Turn<M> | undefined, M>();
  /** The ids that turns refer to. */
  #named: ReadonlySet<unknown>;
  /** Whether an answer has no line yet, because it is being built. */
  #lacksLine = false;

  /** `earlier` has the messages from before the channel. A turn is undefined if it was deleted. */
  constructor(earlier: readonly M[], turns: readonly (Turn<M> | undefined)[], hasOlder: boolean, derived: Derived<M>) {
    this.#derived = derived;
    this.#hasOlder = hasOlder;
    this.#named = new Set(turns.flatMap((turn) => (turn ? namedBy(turn.payload) : [])));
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
    this.lines = this.lines.map((line) => {
      const stored = line.message.role === "assistant" && this.#stored.get(line.turn);
      if (!stored) return line;
      return { ...line, message: derived.get(stored, line.message, () => withStored(line.message, stored)) };
    });
  }

  /** Applies changes, and returns the index for the answer to their last question. */
  change({ replaces, questions, results }: Changes<M>, turn?: Turn<M>): number {
    const names = new Set(replaces);
    // A device that has not loaded a message's turn only knows its id.
    const isReplaced = (line: Line<M>) => names.has(nameOf(line)) || names.has(`/${line.message.id}`);
    const kept = names.size > 0 ? remaining(this.lines, isReplaced) : [...this.lines];
    let at = this.lines.findIndex((line, index) => line !== kept[index]);
    const [first] = replaces;
    const isKnown = (line: Line<M>) => nameOf(line) === first || line.message.id === questions[0]?.id;
    if (first !== undefined && this.#mayBeOlder && !this.lines.some(isKnown)) at = this.#start;
    this.lines = kept;
    at = at < 0 ? kept.length : this.#afterAnswers(at);
    for (const result of results) this.#addResult(result);
    // Only the first question takes the place of what is replaced. The others were asked after it had failed.
    for (const question of questions) {
      at = this.#addQuestion(question, question === questions[0] ? at : this.lines.length, turn);
    }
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

  /** Returns the first index, from one on, at which a question would not take over the answer of another. */
  #afterAnswers(index: number): number {
    const next = this.lines.findIndex(({ message }, i) => i >= index && message.role !== "assistant");
    return next < 0 ? this.lines.length : next;
  }

  #add(turn: Turn<M>): void {
    const { message, replaces, results = [] } = turn.payload;
    this.#isStrict ||= Boolean(replaces);
    if (!replaces && (message.role === "user" || !this.#isStrict)) this.#cut(turn.payload);
    const at = this.change({ replaces: replaces ?? [], questions: questionsOf(turn.payload), results }, turn);
    if (message.role === "assistant") return this.#continue(turn);
    turn.read(undefined);
    if (turn.answer) this.lines.splice(at, 0, { message: this.#asNamed(turn.answer, turn), turn });
    else this.#lacksLine ||= turn.isBehind;
  }

  /**
   * Returns an answer with its default id if a turn uses that. Its device has not had the `start` chunk yet, or is
   * of an earlier release, which ignored that chunk unless it came first.
   */
  #asNamed(answer: M, { payload }: Turn<M>): M {
    const id = defaultIdOf(payload);
    if (answer.id === id || !this.#named.has(id)) return answer;
    return this.#derived.get(answer, answer, () => ({ ...answer, id }));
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
      return this.#afterAnswers(index + 1);
    }
    // Two devices have edited it at the same time, and both versions stay.
    const renamed = () => ({ ...question, id: `${question.id}-${turn?.payload.request ?? "unsent"}` });
    this.lines.splice(at, 0, { message: other ? this.#derived.get(question, question, renamed) : question, turn });
    return at + 1;
  }

  #continue(turn: Turn<M>): void {
    const { message: copy, replaces } = turn.payload;
    const index = this.lines.findLastIndex(({ message }) => message.id === copy.id && message.role === "assistant");
    const continued = this.lines[index];
    // The SDK can't read an output without its call, whose turn may have expired.
    const claims = this.#isStrict ? claimsOf(copy, continued?.message) : [];
    // Pages shorten the copy of a large answer, and stored turns of earlier releases lack the field that says so.
    const isShortened = continued?.turn && lengthOf(copy) < lengthOf(continued.message);
    const base = this.#isStrict || isShortened
      ? this.#derived.get(copy, continued?.message ?? copy, () => baseOf(turn.payload, continued, claims))
      : this.#derived.get(copy.parts, copy, () => withoutState(copy));
    if (!(continued ? continued.turn?.isBehind : this.#lacksLine)) turn.read(base);
    const answer = turn.answer ?? base;
    const message = claims.length > 0 ? this.#derived.get(turn, answer, () => withoutClaims(answer, claims)) : answer;
    const stored = continued?.turn ? this.#stored.get(continued.turn) : continued?.message;
    if (stored && this.#isStrict) this.#stored.set(turn, stored);
    if (continued) this.lines[index] = { message, turn };
    else this.lines.splice(replaces && this.#mayBeOlder ? this.#start : this.lines.length, 0, { message, turn });
  }
}

const idOf = ({ id }: UIMessage) => id;

export const questionsOf = <M extends UIMessage>({ unsent = [], message }: TurnRequest<M>): M[] =>
  [...unsent, ...(message.role === "user" ? [message] : [])];
