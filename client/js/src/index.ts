/**
 * Starling's client: channels, presence and typing over one connection that reconnects automatically.
 *
 * @packageDocumentation
 */

export { Channel } from "./channel.js";
export {
  type ClientErrorCode,
  ClosedError,
  QueueFullError,
  RefusedError,
  type ServerErrorCode,
  StarlingError,
  TimeoutError,
  TokenError,
} from "./errors.js";
export { Presence, type PresenceChange, type PresenceEvents } from "./presence.js";
export { Starling } from "./starling.js";
export type { Dial, Target, Transport, WebSocketConstructor, WebSocketLike } from "./transport.js";
export type {
  Action,
  Appended,
  ChannelEvents,
  ChannelState,
  ClientEvents,
  Deleted,
  Direct,
  Edited,
  Except,
  Gap,
  History,
  HistoryOptions,
  InboxEntry,
  InboxOptions,
  InboxPage,
  Joined,
  JoinOptions,
  Membership,
  MembershipChange,
  MembershipPage,
  OpenPayload,
  OpenState,
  Options,
  Page,
  PageOptions,
  PresenceMode,
  Published,
  PublishedOf,
  PublishOptions,
  Read,
  Seen,
  Sent,
  SentOf,
  Status,
  TokenRequest,
  Unread,
} from "./types.js";
export { Typing, type TypingEvents } from "./typing.js";
