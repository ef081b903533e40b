import { type ChatOptions, ChatProvider, Icon, type RoomInfo } from "@starling/ui";
import { peopleNamed } from "@starling/ui/text";
import { type ReactNode, useMemo } from "react";
import type { Person } from "../shared/api";
import { GENERAL } from "../shared/events";
import { linkTo } from "../shared/links";
import { OnlineAvatar } from "./parts";
import { Header } from "./rooms/Header";
import { useDirectory } from "./state/directory";

const COMPONENTS = { RoomAvatar, RoomHeader: Header };
const LABELS = { backend: "Server", locked: "This room is private, or was deleted. Ask a member to invite you." };
/** The components ask for this if the gateways don't know a file: see backend/old-data. */
const fileUrl = (id: string) => `/api/files/${id}`;

/** Tells the components of @starling/ui what is special about this chat. */
export function Options({ children }: { children: ReactNode }) {
  const { people, person, losses } = useDirectory();
  const labels = useMemo(() => {
    const deleted = losses.filter(({ isDeleted }) => isDeleted).flatMap(({ name }) => [name, `\u2068${name}\u2069`]);
    const removed = (title: string) => (
      deleted.includes(title) ? `${title} was deleted` : `You are no longer in ${title}`);
    return { ...LABELS, removed };
  }, [JSON.stringify(losses)]);
  const directory = useMemo((): ChatOptions => ({
    person: (id, info) => person(id, info as object | undefined),
    findPeople: (typed, { members }) => suggest(typed, people, members),
    mentionable: people,
  }), [people]);
  return (
    <ChatProvider {...directory} theme="page" linkTo={linkTo} fileUrl={fileUrl} components={COMPONENTS} labels={labels}>
      {children}
    </ChatProvider>
  );
}

function RoomAvatar({ room: { channel } }: { room: RoomInfo }) {
  const { room, person } = useDirectory();
  const partner = room(channel)?.person;
  if (partner) return <OnlineAvatar person={person(partner)} />;
  return <span className="avatar"><Icon name={channel === GENERAL ? "hash" : "lock"} /></span>;
}

/** Returns the members with a matching name. If only one has it and it is complete, Enter sends the message. */
function suggest(typed: string, people: Person[], members: readonly string[] | undefined): Person[] {
  const found = peopleNamed(typed, people.filter(({ id }) => members?.includes(id) ?? true));
  return found.length === 1 && found[0]?.name.toLowerCase() === typed.toLowerCase() ? [] : found;
}
