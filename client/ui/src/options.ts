// What an app can tell the components.

import type { ComponentType, CSSProperties, ReactNode } from "react";
import type { CommonOptions, Person, PlaceholderState, RendererProps, RoomHeaderProps, RoomInfo } from "./types.js";

export type * from "./types.js";

export interface PlaceholderProps extends PlaceholderState {
  children?: ReactNode;
}

/** The parts that an app can replace. Define them outside of your own components. */
export interface Components {
  Avatar: ComponentType<{ person: Person }>;
  RoomAvatar: ComponentType<{ room: RoomInfo }>;
  RoomListItem: ComponentType<{ room: RoomInfo }>;
  RoomHeader: ComponentType<RoomHeaderProps>;
  /** Surrounds or replaces all of a message. `children` is what it usually shows. */
  Message: ComponentType<RendererProps & { children: ReactNode }>;
  /** Adds buttons to a message's toolbar. */
  MessageActions: ComponentType<RendererProps>;
  Composer: ComponentType<{ channel: string; thread?: string }>;
  Placeholder: ComponentType<PlaceholderProps>;
}

/** They apply to a component's outermost element, which is also its `ref`. */
export interface StyleProps {
  className?: string;
  style?: CSSProperties;
}

/** Each component takes these, and passes them on to those inside it. So does `ChatProvider`. */
export interface ChatOptions extends CommonOptions {
  /** Your own types of message. Other types are skipped. */
  renderers?: Readonly<Record<string, ComponentType<RendererProps>>>;
  components?: Partial<Components>;
}
