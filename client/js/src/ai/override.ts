// The messages that an app has set with `setMessages`. They hide no answer that arrives afterwards.

import type { UIMessage } from "ai";
import { type Line, withResults } from "./conversation.js";
import type { ToolResult } from "./payload.js";
import type { Turn } from "./turn.js";

export class Override<M extends UIMessage> {
  #messages: readonly M[];
  /** The messages that the app has passed back unchanged. */
  #unchanged: Set<M>;
  #writing: ReadonlySet<Turn<M> | undefined>;

  /** `shown` has the messages of the channel, and `writing` the turns that are open. */
  constructor(messages: readonly M[], shown: readonly M[], writing: readonly Turn<M>[]) {
    this.#messages = messages;
    this.#unchanged = new Set(shown);
    this.#writing = new Set(writing);
  }

  addResult(result: ToolResult): void {
    this.#messages = this.#messages.map((message) => {
      const changed = withResults(message, [result]);
      if (this.#unchanged.has(message)) this.#unchanged.add(changed);
      return changed;
    });
  }

  /** Returns the messages, with the latest versions of those that are unchanged or were still being written. */
  apply(lines: readonly Line<M>[], show: (line: Line<M>) => M): M[] {
    const isWritten = ({ message, turn }: Line<M>) => message.role === "assistant" && this.#writing.has(turn);
    const byId = new Map(lines.map((line) => [line.message.id, line]));
    const messages = this.#messages.map((message) => {
      const line = byId.get(message.id);
      byId.delete(message.id);
      return line && (isWritten(line) || this.#unchanged.has(message)) ? show(line) : message;
    });
    return [...messages, ...[...byId.values()].filter(isWritten).map(show)];
  }
}
