import { useMemberships } from "@starling/client/react";
import { BackButton, type RoomHeaderProps } from "@starling/ui";
import type { Person } from "../../shared/api";
import { OnlineAvatar, useOnline } from "../parts";
import { useDirectory } from "../state/directory";
import { Members } from "./Members";
import { Settings } from "./Settings";

/** Replaces the usual header of a room, to add invitations and the owner's settings. */
export function Header({ room: { channel, muted, hidden }, onBack }: RoomHeaderProps) {
  const members = useMemberships(channel);
  const directory = useDirectory([channel, ...members.entries.map(({ member }) => member)]);
  const room = directory.room(channel);
  const partner = room?.person ? directory.person(room.person) : undefined;
  return (
    <header>
      <BackButton onClick={onBack} />
      {partner && <OnlineAvatar person={partner} />}
      {room && <h2><bdi>{room.title}</bdi></h2>}
      {partner ? <Status person={partner} /> : room && <Members room={room} members={members} />}
      {room && <Settings room={room} muted={muted} hidden={hidden} />}
    </header>
  );
}

function Status({ person }: { person: Person }) {
  const isOnline = useOnline(person);
  if (isOnline === undefined) return null;
  return <small className={isOnline ? "status present" : "status"}>{isOnline ? "Online" : "Away"}</small>;
}
