import { Chat, Dialog, Icon, IconButton, type RoomInfo, UnreadBadge, useRooms } from "@starling/ui";
import { useState } from "react";
import type { Person } from "../shared/api";
import { ACTIVITY } from "../shared/links";
import { Activity } from "./Activity";
import { OnlineAvatar } from "./parts";
import { NewChat } from "./rooms/NewChat";
import { Search } from "./Search";
import { ActivityContext, useActivity } from "./state/activity";
import { signOut, UNREACHABLE } from "./state/chat";
import { useDirectory } from "./state/directory";
import { goTo, usePlace } from "./state/place";

/** Adds search, new rooms, the activity and an account to <Chat>. */
export function App({ me }: { me: Person }) {
  const place = usePlace();
  const { rooms } = useRooms({ whileHidden: true }); // for the count in the title
  const activity = useActivity(me.id);
  const { room } = useDirectory(rooms.map(({ channel }) => channel));
  const [dialog, setDialog] = useState<"search" | "new" | "still signed in">();
  const close = () => setDialog(undefined);

  /** Direct messages appear for the other person with the first one. */
  function isListed({ channel, last }: RoomInfo): boolean {
    const known = room(channel);
    return known !== undefined && (!known.person || last !== undefined || channel === place?.channel);
  }

  const unreadRooms = rooms.filter((one) => isListed(one) && one.unread > 0 && !one.muted);
  const unread = unreadRooms.length + (activity.count > 0 ? 1 : 0);
  const showsActivity = place?.channel === ACTIVITY;
  const header = (
    <>
      <h1>Starling chat</h1>
      <IconButton icon="search" label="Search" onClick={() => setDialog("search")} />
      <IconButton icon="plus" label="New chat" onClick={() => setDialog("new")} />
    </>
  );
  const footer = (
    <footer>
      <OnlineAvatar person={me} />
      <span className="name"><bdi>{me.name}</bdi></span>
      <IconButton icon="out" label="Sign out" onClick={() => void signOut().catch(() => setDialog("still signed in"))} />
    </footer>
  );
  return (
    <main className="app">
      <title>{unread > 0 ? `(${unread}) Starling chat` : "Starling chat"}</title>
      <ActivityContext value={activity}>
        <Chat
          place={place} onNavigate={goTo} filter={isListed} header={header} footer={footer} autoFocus
          content={showsActivity && <Activity activity={activity} />}
        >
          <a className="activity" href={`#${ACTIVITY}`} aria-current={showsActivity ? "page" : undefined}>
            <span className="avatar"><Icon name="at" /></span>
            <span className="name">Activity</span>
            <UnreadBadge count={activity.count} />
          </a>
        </Chat>
      </ActivityContext>
      {dialog === "search" && <Search onClose={close} />}
      {dialog === "new" && <NewChat onClose={close} />}
      {dialog === "still signed in" && <Dialog title="You are still signed in" onClose={close}>{UNREACHABLE}</Dialog>}
    </main>
  );
}
