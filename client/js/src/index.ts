/**
 * Starling's client: channels, presence and typing over one connection that reconnects automatically.
 *
 * @packageDocumentation
 */

export { Channel } from "./channel/channel.js";
export {
  type ClientErrorCode,
  ClosedError,
  QueueFullError,
  RefusedError,
  type ServerErrorCode,
  StarlingError,
  TimeoutError,
  TokenError,
} from "./base/errors.js";
export { Presence, type PresenceChange, type PresenceEvents } from "./channel/presence.js";
export { Starling } from "./connection/starling.js";
export type { Dial, Target, Transport, WebSocketConstructor, WebSocketLike } from "./connection/transport.js";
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
  Feature,
  Found,
  FoundPage,
  Gap,
  History,
  HistoryOptions,
  InboxEntry,
  InboxOptions,
  InboxPage,
  Joined,
  JoinOptions,
  KeyValueStorage,
  Membership,
  MembershipChange,
  MembershipPage,
  MemberState,
  Mention,
  OpenPayload,
  OpenState,
  Options,
  Page,
  PageOptions,
  PresenceMode,
  Published,
  PublishedOf,
  PublishOptions,
  Quoted,
  Read,
  SearchOptions,
  SearchPage,
  Seen,
  Sent,
  SentOf,
  Status,
  TokenRequest,
  Unread,
} from "./base/types.js";
export { Typing, type TypingEvents } from "./channel/typing.js";
