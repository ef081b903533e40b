import { type UsedInbox, useSeen } from "@starling/client/react";
import { type Chat, GENERAL, summaryOf } from "../../shared/events";
import { linkTo } from "../../shared/links";
import { Markdown } from "../Markdown";
import { Badge, Icon, OnlineAvatar, Time } from "../parts";
import { me, useDirectory } from "../state/directory";

interface Props {
  inbox: UsedInbox<Chat>;
  open: string;
  /** The room whose latest messages the user is looking at. */
  watched: string | undefined;
  onOpen: () => void;
}

/** The links to this person's rooms, with the last message and the number of unread ones. */
export function Rooms({ inbox, open, watched, onOpen }: Props) {
  const { room, person } = useDirectory(inbox.entries.flatMap(({ channel, last }) => [channel, last?.from ?? channel]));
  const end = useSeen(inbox.loadMore);
  return (
    <>
      {inbox.entries.map(({ channel, last, unread }) => {
        const [known, isOpen] = [room(channel), channel === open];
        // Direct messages appear for the other person with the first one.
        if (!known || (known.person && !last && !isOpen)) return null;
        const author = last?.from === me?.id ? "You" : last?.from && !known.person && person(last.from, last.info).name;
        return (
          <a
            key={channel} href={linkTo({ channel })} onClick={onOpen}
            aria-current={isOpen ? "page" : undefined} data-muted={known.muted}
          >
            {known.person
              ? <OnlineAvatar person={person(known.person)} />
              : <span className="avatar"><Icon name={channel === GENERAL ? "general" : "lock"} /></span>}
            <span className="name"><bdi>{known.title}</bdi>{known.muted && <Icon name="muted" />}</span>
            {last && <Time ts={last.ts} orDate />}
            <span className="last">
              {author && <><bdi>{author}</bdi>: </>}
              <bdi>{last ? <Markdown text={summaryOf(last).slice(0, 300)} plain /> : "No messages yet"}</bdi>
            </span>
            {channel !== watched && <Badge count={unread} />}
          </a>
        );
      })}
      {inbox.error && <p role="alert">Your rooms can't be loaded right now.</p>}
      <div ref={end} className="edge" />
    </>
  );
}
