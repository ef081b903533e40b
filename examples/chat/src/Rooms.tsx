import { type UsedInbox, useSeen } from "@starling/client/react";
import { me, useDirectory } from "./directory";
import { type Chat, GENERAL, textOf } from "./events";
import { Avatar, Icon, Time } from "./parts";
import { linkTo } from "./place";

/** The links to this person's rooms, with the last message and the number of unread ones. */
export function Rooms({ inbox, open, onOpen }: { inbox: UsedInbox<Chat>; open: string; onOpen: () => void }) {
  const { room, person } = useDirectory(inbox.entries.flatMap(({ channel, last }) => [channel, last?.from ?? channel]));
  const end = useSeen(inbox.loadMore);
  return (
    <nav aria-label="Rooms">
      {inbox.entries.map(({ channel, last, unread }) => {
        const [known, isOpen] = [room(channel), channel === open];
        // Direct messages appear for the other person with the first one.
        if (!known || (known.person && !last && !isOpen)) return null;
        const author = last?.from === me?.id ? "You" : last?.from && !known.person && person(last.from, last.info).name;
        return (
          <a key={channel} href={linkTo({ channel })} aria-current={isOpen ? "page" : undefined} onClick={onOpen}>
            {known.person
              ? <Avatar person={person(known.person)} />
              : <span className="avatar"><Icon name={channel === GENERAL ? "general" : "lock"} /></span>}
            <span className="name"><bdi>{known.title}</bdi></span>
            {last && <Time ts={last.ts} orDate />}
            <span className="last">
              {author && <><bdi>{author}</bdi>: </>}
              <bdi>{last ? textOf(last)?.slice(0, 100) : "No messages yet"}</bdi>
            </span>
            {!isOpen && unread > 0 && (
              <span className="badge" role="img" aria-label={`${unread} unread`}>{unread > 99 ? "99+" : unread}</span>
            )}
          </a>
        );
      })}
      {inbox.error && <p role="alert">Your rooms can't be loaded: {inbox.error.message}</p>}
      <div ref={end} className="edge" />
    </nav>
  );
}
