// The channels and events that the page and the backend agree on.

import type { Content } from "@starling/ui/check";

export { type Attachment, type Content, NOTICES, summaryOf, textOf } from "@starling/ui/check";

/** The events of a room, with their payloads. Reactions and replies are `about` a message. */
export interface Chat {
  message: Content;
  reaction: { text: string };
  /** Says who was invited or has left, for example. Only the backend may publish it. */
  notice: { text: string };
}

/** The room that everybody is in. */
export const GENERAL = "chat:general";
/** Each open page joins this channel, so its presence says who is online. */
export const ONLINE = "chat:present";
