// What a turn of an AI chat stores. Members write most of it, so readers check its shape.

import type { UIMessage } from "ai";
import { fieldsOf } from "../base/pack.js";
import type { OpenPayload, OpenState } from "../base/types.js";

/** What a page has added to a tool call: its output, its error, or the response to its approval. */
export interface ToolResult {
  readonly messageId: string;
  readonly toolCallId: string;
  readonly state: string;
  readonly output?: unknown;
  readonly errorText?: string;
  readonly approval?: { readonly approved?: boolean; readonly reason?: string };
}

/** What a page sends to its backend as `turn`. The backend opens a message with it, with all fields. */
export interface TurnRequest<M extends UIMessage = UIMessage> {
  /** A question, or an answer with approvals or the results of tools. */
  readonly message: M;
  /** The id of the message that it follows, or null. Without `replaces`, it replaces all later ones. */
  readonly after: string | null;
  /** Tells the tab that has asked which turn is its own. */
  readonly request: string;
  /** The idempotency key for opening it. Devices that continue the same answer have the same. */
  readonly key: string;
  /** The messages that an edit or a regeneration removes, each as "request/id". Earlier releases lack it. */
  readonly replaces?: readonly string[];
  /** The questions before `message` whose own requests have failed. */
  readonly unsent?: readonly M[];
  /** The results of tools in other messages that no turn has yet. */
  readonly results?: readonly ToolResult[];
  /** How many parts the answer has besides `step-start`, if `message` only has its new results. */
  readonly length?: number;
}

export type TurnPayload<M extends UIMessage = UIMessage> = TurnRequest<M> & OpenPayload;

/** Returns the id of a request's answer until its `start` chunk has another one. */
export const defaultIdOf = ({ request }: { request: string }): string => `answer-${request}`;

const STATES: readonly unknown[] = ["open", "done", "failed", "stopped", "lost"] satisfies OpenState[];

export const isState = (value: unknown): boolean => STATES.includes(value);

const isText = (value: unknown) => typeof value === "string";

/** Whether a value is a list of things that pass a test. */
export const isListOf = (list: unknown, test: (value: unknown) => boolean): boolean =>
  Array.isArray(list) && list.every(test);

function isMessage(value: unknown, roles: readonly unknown[]): boolean {
  const { id, role, parts } = fieldsOf(value);
  const isPart = (part: unknown) => isText(fieldsOf(part).type) && isText(fieldsOf(part).text ?? "");
  return isText(id) && roles.includes(role) && isListOf(parts, isPart);
}

export const isQuestion = (value: unknown): boolean => isMessage(value, ["user"]);

export const isResult = (value: unknown): boolean => isText(fieldsOf(value).toolCallId);

export function isTurn<M extends UIMessage>(payload: unknown): payload is TurnPayload<M> {
  const { state, items, request, message, replaces = [], unsent = [], results = [] } = fieldsOf(payload);
  return isState(state) && Array.isArray(items) && isText(request) && isMessage(message, ["user", "assistant"])
    && isListOf(replaces, isText) && isListOf(unsent, isQuestion) && isListOf(results, isResult);
}
