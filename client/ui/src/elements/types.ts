// What a page can tell the elements, and what it learns from them.

import type { Starling, TokenRequest } from "@starling/client";
import type {
  CommonOptions,
  Counts,
  Incoming,
  Person,
  Place,
  PlaceholderState,
  RendererProps,
  RoomHeaderProps,
  RoomInfo,
  Sanctions,
  SentMessage,
} from "../types.js";

/** Returns what to show. A string stays text. `signal` aborts when the result is replaced or removed. */
export type Render<Props> = (props: Props, context: { signal: AbortSignal }) => Node | string | null | undefined;

/** The parts that a page can replace. */
export interface Parts {
  Avatar: Render<{ person: Person }>;
  RoomAvatar: Render<{ room: RoomInfo }>;
  RoomListItem: Render<{ room: RoomInfo }>;
  RoomHeader: Render<RoomHeaderProps>;
  /** `children` is what a message usually shows. Unlike other parts, the result is inside the shadow DOM. */
  Message: Render<RendererProps & { children: Node }>;
  MessageActions: Render<RendererProps>;
  Composer: Render<{ channel: string; thread?: string }>;
  Placeholder: Render<PlaceholderState>;
}

/** Returns the token of the user who is signed in, or null if nobody is. */
export type GetToken = (request: TokenRequest) => string | null | Promise<string | null>;

/** Each element has these properties. `configure` sets them for all. */
export interface ElementOptions extends CommonOptions, Sanctions {
  /** Your route for tokens, on the page's origin. It answers 401 if nobody is signed in. */
  tokenUrl?: string;
  /** Takes the place of `tokenUrl`. */
  getToken?: GetToken;
  /** Takes the place of both. You connect and close it yourself. */
  client?: Pick<Starling, "status" | "connect" | "close" | "signOut">;
  /** Whom the page is for. Another member's token then counts as nobody's. */
  member?: string;
  /** Your own types of message. Other types are skipped. */
  renderers?: Readonly<Record<string, Render<RendererProps>>>;
  components?: Partial<Parts>;
  /** Chooses the rooms that a chat lists. */
  filter?: (room: RoomInfo) => boolean;
  /** Puts the cursor into the composer at first. */
  autoFocus?: boolean;
  /** Keeps the unread count current while the page is hidden, such as for its title. Default: false. */
  whileHidden?: boolean;
}

export interface Configuration extends ElementOptions {
  /** The address of the gateway's /ws. A script that a gateway serves already knows it. */
  url?: string | URL;
}

export interface StarlingBadgeElement extends HTMLElement, ElementOptions {
  channel?: string;
}

export interface StarlingChatElement extends StarlingBadgeElement, Partial<Place> {
  /** Where the user has navigated to, or else the place of `channel`, `message`, `thread` and `reply`. */
  place?: Place | null;
  /** The room that it shows, also if it has opened that itself. Null without one. */
  readonly shownChannel?: string | null;
}

export type StarlingRoomElement = StarlingChatElement;
export type StarlingReportsElement = StarlingBadgeElement;

export interface StarlingPopupElement extends StarlingChatElement {
  open: boolean;
}

/** The events bubble. If its element has been removed, `starling-sent` is dispatched on the document. */
export interface StarlingEventMap {
  "starling-navigate": CustomEvent<{ place: Place | null }>;
  "starling-shown": CustomEvent<{ channel: string | null }>;
  "starling-sent": CustomEvent<SentMessage>;
  "starling-unread": CustomEvent<Counts>;
  /** `preventDefault` keeps this tab from playing the sound. */
  "starling-incoming": CustomEvent<Incoming>;
  "starling-toggle": CustomEvent<{ open: boolean }>;
  /** `preventDefault` keeps the error out of the console. */
  "starling-error": CustomEvent<{ error: Error; source: string }>;
}

declare global {
  interface HTMLElementTagNameMap {
    "starling-chat": StarlingChatElement;
    "starling-room": StarlingRoomElement;
    "starling-badge": StarlingBadgeElement;
    "starling-popup": StarlingPopupElement;
    "starling-reports": StarlingReportsElement;
  }
  interface GlobalEventHandlersEventMap extends StarlingEventMap {}
}
