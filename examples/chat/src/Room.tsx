import { useMemberships, useMessages } from "@starling/client/react";
import { type ReactNode, useEffect, useState } from "react";
import { Composer } from "./Composer";
import { useDirectory } from "./directory";
import type { Chat } from "./events";
import { Members } from "./Members";
import { Messages } from "./Messages";
import { Avatar, Icon, Names } from "./parts";
import { linkTo, type Place } from "./place";
import { Thread } from "./Thread";

interface Props {
  place: Place;
  /** Whether the inbox has the room. */
  isListed: boolean;
  /** The start of the header. */
  children: ReactNode;
}

/** A room's messages, the form to write one, and the open thread. */
export function Room({ place, isListed, children }: Props) {
  const { channel, thread } = place;
  // After a reload, the room also shows the message whose thread is open.
  const [start, setStart] = useState(thread);
  const around = place.message ?? start;
  const list = useMessages<Chat>(channel, { types: ["message", "notice"], related: 100, around });
  const members = useMemberships(channel);
  const { room, person } = useDirectory([channel, ...members.entries.map(({ member }) => member)]);
  const title = room(channel)?.title ?? "";

  // A notice follows each change of the members.
  useEffect(() => list.channel?.on("notice", members.reload), [list.channel, members.reload]);
  // An invitation may arrive while the room is open.
  useEffect(() => {
    if (isListed && list.channel?.state === "refused") void list.channel.join();
  }, [isListed, list.channel]);

  if (list.state === "refused") {
    return (
      <main>
        <header>{children}</header>
        <p className="empty" role="alert"><Icon name="lock" /> This room is private. Ask a member to invite you.</p>
      </main>
    );
  }
  const readers = list.newer ? [] : members.seenBy(list.items.at(-1)).map((id) => person(id));
  return (
    <>
      <main>
        <header>
          {children}
          <h2><bdi>{title}</bdi></h2>
          <Members channel={channel} members={members} />
        </header>
        <Messages key={around} list={list} place={place} target={around} empty="No messages yet. Say hello!">
          {readers.length > 0 && (
            <>
              <span>Seen by <Names people={readers} /></span>
              {readers.slice(0, 4).map((reader) => <Avatar key={reader.id} person={reader} />)}
            </>
          )}
        </Messages>
        {list.newer && (
          <a className="jump" href={linkTo({ channel })} onClick={() => setStart(undefined)}>
            <Icon name="down" /> Latest messages
          </a>
        )}
        <Composer channel={channel} label="Message" placeholder={`Message to ${title}`} list={list} />
      </main>
      {thread && <Thread key={thread} place={place} room={list} />}
    </>
  );
}
