import { Dialog, Icon, IconButton, Room, type RoomInfo, RoomList, UnreadBadge, useRooms } from "@starling/ui";
import { useEffect, useRef, useState } from "react";
import type { Person } from "../shared/api";
import { ACTIVITY, type Place } from "../shared/links";
import { Activity } from "./Activity";
import { OnlineAvatar } from "./parts";
import { MenuButton } from "./rooms/Header";
import { NewChat } from "./rooms/NewChat";
import { Search } from "./Search";
import { ActivityContext, useActivity } from "./state/activity";
import { signOut, UNREACHABLE } from "./state/chat";
import { useDirectory } from "./state/directory";
import { goTo, usePlace } from "./state/place";

export function App({ me }: { me: Person }) {
  const place = usePlace();
  const { rooms } = useRooms({ whileHidden: true }); // for the count in the title
  const activity = useActivity(me.id);
  const { room } = useDirectory(rooms.map(({ channel }) => channel));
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

  function open(to: Place) {
    goTo(to);
    close();
  }

  /** Direct messages appear for the other person with the first one. */
  function isListed({ channel, last }: RoomInfo): boolean {
    const known = room(channel);
    return known !== undefined && (!known.person || last !== undefined || channel === place.channel);
  }

  const unreadRooms = rooms.filter((one) => isListed(one) && one.unread > 0 && !one.muted);
  const unread = unreadRooms.length + (activity.count > 0 ? 1 : 0);
  const menuButton = (
    <IconButton className="menu" icon="menu" label="Rooms" data-unread={unread > 0} onClick={() => setMenu(true)} />
  );
  return (
    <div className="app starling" data-menu={menu}>
      <title>{unread > 0 ? `(${unread}) Starling chat` : "Starling chat"}</title>
      <aside ref={aside} onKeyDown={({ key }) => key === "Escape" && setMenu(false)}>
        <header>
          <h1>Starling chat</h1>
          <IconButton icon="plus" label="New chat" onClick={() => setDialog("new")} />
        </header>
        <button className="search" onClick={() => setDialog("search")}><Icon name="search" /> Search</button>
        <RoomList selected={place.channel} filter={isListed} onNavigate={open}>
          <a
            className="activity" href={`#${ACTIVITY}`} onClick={close}
            aria-current={place.channel === ACTIVITY ? "page" : undefined}
          >
            <span className="avatar"><Icon name="at" /></span>
            <span className="name">Activity</span>
            <UnreadBadge count={activity.count} />
          </a>
        </RoomList>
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
          : <main><MenuButton value={menuButton}><Room {...place} onNavigate={goTo} autoFocus /></MenuButton></main>}
      </ActivityContext>
      {dialog === "search" && <Search onClose={close} />}
      {dialog === "new" && <NewChat onClose={close} />}
      {dialog === "still signed in" && <Dialog title="You are still signed in" onClose={close}>{UNREACHABLE}</Dialog>}
    </div>
  );
}
