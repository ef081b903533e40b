// The file with the components, which the elements load when they first show a chat.
//
// During a rollout, the first file may be one release older or newer than this one, so only add to these exports.
// The client is always of this file's build: see bridge.ts.

import type { Starling } from "@starling/client";
import { StarlingProvider } from "@starling/client/react";
import { outboxOf } from "@starling/client/sharing";
import { useEffect, useSyncExternalStore } from "react";
import { createRoot } from "react-dom/client";
import { Chat } from "../Chat.js";
import { useWaiting } from "../popup/waiting.js";
import { Reports } from "../reports/Reports.js";
import { Room } from "../rooms/Room.js";
import { isChanging, useFate } from "../state/current.js";
import type { Fate } from "../state/work.js";
import { ChatProvider } from "../state/provider.js";
import type { Place } from "../types.js";
import styles from "./chat.css";
import { componentsOf, Slots, SlotsContext } from "./nodes.js";
import { surviveTranslation } from "./preact.js";
import { setStyles } from "./styles.js";
import type { ElementOptions } from "./types.js";

surviveTranslation();

export interface Scene {
  /** With "nothing", it still sends the messages from before a reload. */
  shows: "chat" | "room" | "reports" | "nothing";
  /** The only room whose reports are shown. */
  channel?: string;
  place: Place | null | undefined;
  onNavigate: (place: Place | null) => void;
  /** Learns which room a chat shows. */
  onShown?: (channel: string | null) => void;
  options: ElementOptions;
  /** Learns whether a message has failed or is waiting in this room, or without one, in any. */
  failures?: {
    channel: string | undefined;
    onChange: (fate: Fate | undefined) => void;
    onWaiting?: (isWaiting: boolean) => void;
  };
}

export interface Mounted {
  render: (scene: Scene) => void;
  unmount: () => void;
}

export interface ChatFile {
  /** That of the client's code in a served file. The files of 0841959b have none. */
  build?: string;
  mount: (container: HTMLElement, client: Starling) => Mounted;
  isSending: (client: Starling) => boolean;
}

/** The container must be in the shadow root of an element. */
export function mount(container: HTMLElement, client: Starling): Mounted {
  const shadow = container.getRootNode() as ShadowRoot;
  const [root, slots] = [createRoot(container), new Slots(shadow.host)];
  setStyles(shadow, styles);
  return {
    render: (scene) =>
      root.render(
        <StarlingProvider client={client}>
          <SlotsContext.Provider value={slots}>
            <Content {...scene} slots={slots} />
          </SlotsContext.Provider>
        </StarlingProvider>,
      ),
    unmount: () => root.unmount(),
  };
}

/** Reports whether messages, or changes to them, are waiting for the connection. */
export const isSending = (client: Starling) =>
  isChanging(client) || outboxOf(client).items.some(({ status }) => status === "sending");

function Content(props: Scene & { slots: Slots }) {
  const { shows, channel, place, onNavigate, onShown, options, failures, slots } = props;
  const { filter, autoFocus, renderers, components, onSilence, onBan, ...common } = options;
  const filled = useSyncExternalStore(slots.subscribe, slots.filled).split(" ");
  const slot = (name: string) => (filled.includes(name) ? <slot name={name} /> : undefined);
  return (
    <ChatProvider {...common} renderers={componentsOf(renderers)} components={componentsOf(components)}>
      {failures && <Failures {...failures} />}
      {shows === "room" && place && <Room {...place} {...{ onNavigate, autoFocus }} />}
      {shows === "reports" && <Reports {...{ channel, onSilence, onBan }} />}
      {shows === "chat" && (
        <Chat
          {...{ place, onNavigate, onShown, filter, autoFocus }}
          header={slot("header")}
          footer={slot("footer")}
          content={slot("content")}
        >
          {slot("rooms")}
        </Chat>
      )}
    </ChatProvider>
  );
}

function Failures({ channel, onChange, onWaiting }: NonNullable<Scene["failures"]>) {
  const [fate, isWaiting] = [useFate(channel), useWaiting(channel)];
  useEffect(() => {
    onChange(fate);
    return () => onChange(undefined);
  }, [fate, onChange]);
  useEffect(() => {
    onWaiting?.(isWaiting);
    return () => onWaiting?.(false);
  }, [isWaiting, onWaiting]);
  return null;
}
