import { useInbox } from "@starling/client/react";
import { useEffect, useRef, useState } from "react";
import type { Person } from "../shared/api";
import type { Chat } from "../shared/events";
import { ACTIVITY } from "../shared/links";
import { Activity } from "./Activity";
import { Dialog } from "./Dialog";
import { Badge, Icon, IconButton, OnlineAvatar } from "./parts";
import { NewChat } from "./rooms/NewChat";
import { Room } from "./rooms/Room";
import { Rooms } from "./rooms/Rooms";
import { Search } from "./Search";
import { ActivityContext, useActivity } from "./state/activity";
import { signOut, UNREACHABLE, useOffline } from "./state/chat";
import { useDirectory } from "./state/directory";
import { usePageVisible, usePlace } from "./state/place";
import { Outbox } from "./writing/Outbox";

export function App({ me }: { me: Person }) {
  const place = usePlace();
  const inbox = useInbox<Chat>({ whileHidden: true }); // for the count in the title
  const activity = useActivity(me.id);
  const { room } = useDirectory();
  const [isOffline, isVisible] = [useOffline(), usePageVisible()];
  const [isAtEnd, setAtEnd] = useState(true);
  // On a phone, the rooms are behind a button.
  const [menu, setMenu] = useState(false);
  const [dialog, setDialog] = useState<"search" | "new" | "still signed in">();
  const aside = useRef<HTMLElement>(null);

  useEffect(() => {
    if (!menu) return undefined;
    aside.current?.querySelector<HTMLElement>("[aria-current], button")?.focus();
    return () => {
      if (!document.activeElement?.closest("main")) document.querySelector<HTMLElement>(".menu")?.focus();
    };
  }, [menu]);

  function close() {
    // A link takes effect first, or the room behind the menu would be seen for a moment.
    setTimeout(() => setMenu(false));
    setDialog(undefined);
  }

  // What arrives in front of the user's eyes is about to be marked as read.
  const watched = isAtEnd && isVisible ? place.channel : undefined;
  const unreadRooms = inbox.entries.filter(({ channel, unread }) => (
    unread > 0 && channel !== watched && room(channel)?.muted === false));
  const unread = unreadRooms.length + (activity.count > 0 ? 1 : 0);
  const menuButton = (
    <IconButton className="menu" icon="menu" label="Rooms" data-unread={unread > 0} onClick={() => setMenu(true)} />
  );
  return (
    <div className="app" data-menu={menu}>
      <title>{unread > 0 ? `(${unread}) Starling chat` : "Starling chat"}</title>
      <aside ref={aside} onKeyDown={({ key }) => key === "Escape" && setMenu(false)}>
        <header>
          <h1>Starling chat</h1>
          <IconButton icon="plus" label="New chat" onClick={() => setDialog("new")} />
        </header>
        <button className="search" onClick={() => setDialog("search")}><Icon name="search" /> Search</button>
        <nav aria-label="Rooms">
          <a
            className="activity" href={`#${ACTIVITY}`} onClick={close}
            aria-current={place.channel === ACTIVITY ? "page" : undefined}
          >
            <span className="avatar"><Icon name="at" /></span>
            <span className="name">Activity</span>
            <Badge count={activity.count} />
          </a>
          <Rooms inbox={inbox} open={place.channel} watched={watched} onOpen={close} />
        </nav>
        <Outbox open={place} onOpen={close} />
        <footer>
          <OnlineAvatar person={me} />
          <span className="name"><bdi>{me.name}</bdi></span>
          <IconButton
            icon="out" label="Sign out" onClick={() => void signOut().catch(() => setDialog("still signed in"))}
          />
        </footer>
      </aside>
      <button className="backdrop" aria-label="Close the menu" onClick={close} />
      <ActivityContext value={activity}>
        {place.channel === ACTIVITY
          ? <Activity activity={activity}>{menuButton}</Activity>
          : <Room key={place.channel} place={place} onAtEnd={setAtEnd}>{menuButton}</Room>}
      </ActivityContext>
      {dialog === "search" && <Search onClose={close} />}
      {dialog === "new" && <NewChat onClose={close} />}
      {dialog === "still signed in" && <Dialog title="You are still signed in" onClose={close}>{UNREACHABLE}</Dialog>}
      {isOffline && <p className="offline" role="status">You are offline. Messages are sent later.</p>}
    </div>
  );
}
