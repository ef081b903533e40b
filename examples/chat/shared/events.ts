// The channels and events that the page and the backend agree on.

import type { Content } from "@starling/ui/check";

export { type Attachment, type Content, filesOf, NOTICES, summaryOf, textOf } from "@starling/ui/check";

/** The events of a room, with their payloads. Reactions and replies are `about` a message. */
export interface Chat {
  message: Content;
  reaction: { text: string };
  /** Says who was invited or has left, for example. Only the backend may publish it. */
  notice: { text: string };
}

/** The events of a person's activity channel. They only point to a message, without its text. */
export interface Activity {
  activity: { mid: string };
}

/** The room that everybody is in. */
export const GENERAL = "chat:general";
/** Each open page joins this channel, so its presence says who is online. */
export const ONLINE = "chat:online";
/** Returns the channel with a person's mentions and replies. */
export const activityOf = (person: string) => `chat:activity:${person}`;
export const isActivity = (channel: string) => channel.startsWith(activityOf(""));

export const MAX_FILE_MB = 10;
export const MAX_FILE_BYTES = MAX_FILE_MB * 1024 * 1024;
