import { type ReactNode, useRef, useState } from "react";
import type { ChatOptions, Place } from "./options.js";
import { State } from "./parts/Placeholder.js";
import { Room } from "./rooms/Room.js";
import { RoomList, type RoomListProps } from "./rooms/RoomList.js";
import { Root } from "./Root.js";
import { useLabels, useLayout } from "./state/context.js";
import { useRooms } from "./state/rooms.js";
import { useSignOut } from "./state/session.js";

interface OwnProps extends Pick<RoomListProps, "filter"> {
  /** What is open, or null for nothing. Default: the chat remembers that itself. */
  place?: Place | null;
  onNavigate?: (place: Place | null) => void;
  /** Takes the place of the heading above the rooms. */
  header?: ReactNode;
}

export type ChatProps = OwnProps & ChatOptions;

/** The member's rooms, the open one and its thread: side by side, or one at a time if it is narrow. */
export function Chat({ place, onNavigate, filter, header, ...options }: ChatProps) {
  return <Root name="chat" options={options}><Panes {...{ place, onNavigate, filter, header }} /></Root>;
}

function Panes({ place: given, onNavigate, filter, header }: OwnProps) {
  const labels = useLabels();
  const { inbox, rooms } = useRooms();
  const [side, content] = [useRef<HTMLDivElement>(null), useRef<HTMLDivElement>(null)];
  const [chosen, setChosen] = useState<Place | null>();
  const [isAutomatic, setAutomatic] = useState(true);
  const place = given === undefined ? chosen : given;
  useSignOut(() => setChosen(undefined));

  function navigate(to: Place | null) {
    setChosen(to);
    setAutomatic(false);
    onNavigate?.(to);
  }

  // If there is space beside the list, the latest room opens.
  const latest = rooms.find((room) => filter?.(room) ?? true)?.channel;
  useLayout(() => {
    if (place === undefined && latest && content.current?.offsetWidth) setChosen({ channel: latest });
  }, [place, latest]);

  // In a narrow chat, the element with the focus has just vanished.
  const opener = useRef<HTMLElement | null | undefined>(null);
  useLayout(() => {
    if (place) opener.current = side.current?.querySelector<HTMLElement>("[aria-current]");
    if (isAutomatic) return;
    if (!place) opener.current?.focus();
    else if (!side.current?.offsetWidth) content.current?.focus({ preventScroll: true });
  }, [place?.channel]);

  return (
    <div className="st-panes" data-open={Boolean(place)} data-empty={!place && !latest && !inbox.loading}>
      <div ref={side} className="st-side">
        <div className="st-header">{header ?? <h2 className="st-title">{labels.rooms}</h2>}</div>
        <RoomList selected={place?.channel} filter={filter} onNavigate={navigate} />
      </div>
      <div ref={content} className="st-content" tabIndex={-1}>
        {place && <Room {...place} autoFocus={!isAutomatic} onNavigate={navigate} onBack={() => navigate(null)} />}
        {!place && latest && <State of="room" state="empty" title={labels.chooseRoom} />}
      </div>
    </div>
  );
}
