// What the page and the backend agree on.

/** The types of events, with their payloads. Reactions, and messages in a thread, are `about` a message. */
export interface Chat {
  message: { text: string };
  reaction: { text: string };
  /** Says who was invited or has left. Only the backend may publish it. */
  notice: { text: string };
}

/** The room that everybody is in. */
export const GENERAL = "chat:general";
export const EMOJIS = ["👍", "❤️", "😄", "🎉", "👀", "🙏"];
export const MAX_TEXT = 4000;

/** Returns an event's text, if it has one. Types are no guarantee: a publisher can send any JSON. */
export function textOf({ payload }: { payload: unknown }): string | undefined {
  const text = (payload as { text?: unknown } | null | undefined)?.text;
  return typeof text === "string" ? text : undefined;
}
