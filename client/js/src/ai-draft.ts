// What a tab has done in a chat that the channel does not have yet. It outlives a reload.

import type { UIMessage } from "ai";
import type { Changes } from "./ai-conversation.js";
import { isListOf, isQuestion, isResult, type ToolResult } from "./ai-payload.js";

export interface Draft<M extends UIMessage> extends Changes<M> {
  /** The questions that wait for this tab's previous answer. */
  readonly queued: readonly M[];
  /** The results that the last request has carried, until its turn arrives. */
  readonly sent: readonly ToolResult[];
  /** Whether the user knows that `questions` are not sent, after a stop or `clearError`. */
  readonly isAccepted?: boolean;
  /** The last request, while its callbacks may have to run. */
  readonly request?: string;
  /** Whether its `onFinish` has run. Its tools may still be unanswered. */
  readonly isFinished?: boolean;
  /** Whether the user has stopped it, maybe before its turn was open. */
  readonly isStopped?: boolean;
  readonly member?: string;
}

export const EMPTY: Draft<never> = { replaces: [], questions: [], results: [], sent: [], queued: [] };

function attempt<T>(use: () => T): T | undefined {
  try {
    return use();
  } catch {
    return undefined; // There is no storage, it is full, or it has nothing.
  }
}

export class DraftStore<M extends UIMessage> {
  #storage = attempt(() => sessionStorage);
  #name: string;

  constructor(channel: string) {
    this.#name = `starling draft ${channel}`;
  }

  /** Returns the stored draft, if it is valid. */
  load(): Draft<M> {
    const draft = attempt(() => {
      const stored = JSON.parse(this.#storage?.getItem(this.#name) ?? "") as Draft<M>;
      const { replaces, questions, queued, results, sent } = stored;
      const isValid = isListOf([...questions, ...queued], isQuestion) && isListOf([...results, ...sent], isResult);
      return isValid && Array.isArray(replaces) ? stored : undefined;
    });
    return draft ?? EMPTY;
  }

  save(draft: Draft<M>): void {
    const { request, questions, queued, results, sent } = draft;
    const isEmpty = !request && [questions, queued, results, sent].every(({ length }) => length === 0);
    // If the storage is full, an older draft must not stay.
    attempt(() => this.#storage?.removeItem(this.#name));
    if (!isEmpty) attempt(() => this.#storage?.setItem(this.#name, JSON.stringify(draft)));
  }
}
