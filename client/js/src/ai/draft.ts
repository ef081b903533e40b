// What a tab has done in a chat that the channel does not have yet. It outlives a reload.

import type { UIMessage } from "ai";
import type { Changes } from "./conversation.js";
import { isListOf, isQuestion, isResult, type ToolResult } from "./payload.js";
import type { Channel } from "../channel/channel.js";
import { attempt, tabStorage } from "../base/platform.js";
import { shared } from "../base/shared.js";
import { memberOf } from "../list/item.js";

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
}

export const EMPTY: Draft<never> = { replaces: [], questions: [], results: [], sent: [], queued: [] };

/** Keeps a draft for each member, because they can take turns in one tab. */
export class DraftStore<M extends UIMessage> {
  #storage = tabStorage();
  #channel: Channel;
  /** The author, or "" until the client knows who is signed in. */
  #member = "";

  constructor(channel: Channel) {
    this.#channel = channel;
    const [storage, name] = [this.#storage, this.#name];
    // A draft without an author must not pass to the next member, even if its chat is closed.
    shared(channel, "draft", () => channel.client.on("reset", () => attempt(() => storage?.removeItem(name))));
  }

  /** Returns the draft from before a reload, as far as it is known to be this member's. */
  open(): Draft<M> {
    return this.claim(this.#load());
  }

  /** Returns a draft with the member's stored one, once the member is known. Otherwise returns the same one. */
  claim(draft: Draft<M>): Draft<M> {
    const { client } = this.#channel;
    const { fixed } = client.getIdentity();
    const member = memberOf(this.#channel) || fixed;
    if (client.asking || !member || member === this.#member) return draft;
    // A gateway may give the member of the options another id.
    const own: Draft<M> = this.#member && this.#member !== fixed ? EMPTY : draft;
    if (own === draft) this.save(EMPTY);
    this.#member = member;
    const stored = this.#load();
    const claimed = {
      ...stored, ...own,
      replaces: [...stored.replaces, ...own.replaces], questions: [...stored.questions, ...own.questions],
      results: [...stored.results, ...own.results], sent: [...stored.sent, ...own.sent],
    };
    this.save(claimed);
    return claimed;
  }

  /** The author of the draft, if that is known. */
  get member(): string | undefined {
    return this.#member || undefined;
  }

  /** Stores a draft that only its author gets back, and forgets who that is. */
  putAside(draft: Draft<M>): void {
    this.save(this.#member ? draft : EMPTY);
    this.#member = "";
  }

  get #name(): string {
    return `starling draft ${JSON.stringify([this.#member, this.#channel.name])}`;
  }

  /** Returns the stored draft, if it is valid. */
  #load(): Draft<M> {
    const draft = attempt(() => {
      const stored = JSON.parse(this.#storage?.getItem(this.#name) ?? "") as Draft<M>;
      const { replaces, questions, queued, results, sent } = stored;
      const isValid = isListOf([...questions, ...queued], isQuestion) && isListOf([...results, ...sent], isResult);
      return isValid && Array.isArray(replaces) ? stored : undefined;
    });
    if (!draft?.queued.length) return draft ?? EMPTY;
    // Queued questions count as failed, because the options of their calls are gone.
    return { ...draft, questions: [...draft.questions, ...draft.queued], queued: [], isAccepted: false };
  }

  save(draft: Draft<M>): void {
    const { request, questions, queued, results, sent } = draft;
    const isEmpty = !request && [questions, queued, results, sent].every(({ length }) => length === 0);
    // If the storage is full, an older draft must not stay.
    attempt(() => this.#storage?.removeItem(this.#name));
    if (!isEmpty) attempt(() => this.#storage?.setItem(this.#name, JSON.stringify(draft)));
  }
}
