// Small parts that several components use.

import { usePresence } from "@starling/client/react";
import { useOffline } from "@starling/ui";
import type { Person } from "../shared/api";
import { ONLINE } from "../shared/events";

export function Avatar({ person }: { person: Person }) {
  return <img className="avatar" src={person.avatar} alt="" />;
}

/** Reports whether a person has the chat open. Undefined while this page is offline itself. */
export function useOnline({ id }: Person): boolean | undefined {
  const { members } = usePresence(ONLINE);
  return useOffline() ? undefined : members.includes(id);
}

/** A picture with a dot if the person is online. */
export function OnlineAvatar({ person }: { person: Person }) {
  const isOnline = useOnline(person);
  return <span className="portrait" data-online={isOnline}><Avatar person={person} /></span>;
}
