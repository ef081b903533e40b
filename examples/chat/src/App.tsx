import { useInbox, useStatus } from "@starling/client/react";
import { useEffect, useRef, useState } from "react";
import { api, starling } from "./chat";
import type { Person } from "./directory";
import type { Chat } from "./events";
import { NewChat } from "./NewChat";
import { Avatar, Icon, IconButton } from "./parts";
import { usePlace } from "./place";
import { Room } from "./Room";
import { Rooms } from "./Rooms";
import { Search } from "./Search";

export function App({ me }: { me: Person }) {
  const place = usePlace();
  const inbox = useInbox<Chat>({ whileHidden: true }); // for the count in the title
  const { phase } = useStatus();
  // On a phone, the rooms are behind a button.
  const [menu, setMenu] = useState(false);
  const [dialog, setDialog] = useState<"search" | "new">();
  const aside = useRef<HTMLElement>(null);

  useEffect(() => {
    if (!menu) return undefined;
    aside.current?.querySelector<HTMLElement>("[aria-current], button")?.focus();
    return () => {
      if (!document.activeElement?.closest("main")) document.querySelector<HTMLElement>(".menu")?.focus();
    };
  }, [menu]);

  function close() {
    setMenu(false);
    setDialog(undefined);
  }

  async function signOut() {
    await api("session", undefined, "DELETE");
    await starling.close();
    sessionStorage.clear(); // drafts and unsent messages
    location.replace("/");
  }

  const unread = inbox.entries.filter((entry) => entry.unread > 0 && entry.channel !== place.channel).length;
  return (
    <div className="app" data-menu={menu}>
      <title>{unread > 0 ? `(${unread}) Starling chat` : "Starling chat"}</title>
      <aside ref={aside} onKeyDown={({ key }) => key === "Escape" && setMenu(false)}>
        <header>
          <h1>Starling chat</h1>
          <IconButton icon="plus" label="New chat" onClick={() => setDialog("new")} />
        </header>
        <button className="search" onClick={() => setDialog("search")}><Icon name="search" /> Search</button>
        <Rooms inbox={inbox} open={place.channel} onOpen={close} />
        <footer>
          <Avatar person={me} />
          <span className="name"><bdi>{me.name}</bdi></span>
          <IconButton icon="out" label="Sign out" onClick={() => void signOut().catch(alert)} />
        </footer>
      </aside>
      <button className="backdrop" aria-label="Close the menu" onClick={close} />
      <Room key={place.channel} place={place} isListed={inbox.entries.some(({ channel }) => channel === place.channel)}>
        <IconButton className="menu" icon="menu" label="Rooms" data-unread={unread > 0} onClick={() => setMenu(true)} />
      </Room>
      {dialog === "search" && <Search onClose={close} />}
      {dialog === "new" && <NewChat onClose={close} />}
      {phase === "waiting" && <p className="offline" role="status">You are offline. Messages are sent later.</p>}
    </div>
  );
}
