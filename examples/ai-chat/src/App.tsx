import { useMessages, useStatus } from "@starling/client/react";
import { generateId } from "ai";
import { useRef, useState, useSyncExternalStore } from "react";
import type { Entry } from "../chats.ts";
import { Chat } from "./Chat.tsx";
import { ConfirmButton, Icon, IconButton } from "./parts.tsx";
import { api, signOut, useOffline } from "./session.ts";
import { forget, interrupted, useChat } from "./useChat.ts";

export function App({ user, name }: { user: string; name: string }) {
  const id = useSyncExternalStore(onNavigation, chatId);
  const list = useMessages<{ chat: Entry }>(`chats:${user}`, { presence: "none", related: 0 });
  const entries = list.items.flatMap(({ payload }) => payload ?? []);
  const titles = new Map(entries.map((entry) => [entry.id, entry.title]));
  const [error, setError] = useState("");
  // On a phone, the chats are behind a button.
  const menu = useRef<HTMLElement>(null);
  const closeMenu = () => menu.current?.hidePopover();

  async function deleteChat() {
    await api("DELETE", `chat/${id}`);
    forget(id);
    location.replace("#");
  }

  function showError({ message }: Error) {
    setError(message);
    setTimeout(() => setError(""), 10_000);
  }

  return (
    <div className="app">
      <aside ref={menu} id="chats" popover="auto">
        <header><h1>AI chat</h1></header>
        <a className="button" href="#" onClick={closeMenu}><Icon name="plus" /> New chat</a>
        <nav aria-label="Chats">
          {[...titles].reverse().map(([to, title]) => (
            <a key={to} href={`#${to}`} title={title} aria-current={to === id} dir="auto" onClick={closeMenu}>
              {title}
            </a>
          ))}
          {list.more && <button className="link" onClick={() => void list.loadOlder()}>Show older chats</button>}
          {list.error && <p role="alert">Your chats can't be loaded. Reload the page to try again.</p>}
        </nav>
        {error && <p role="alert">You are still signed in. {error}</p>}
        <footer>
          <bdi className="name">{name}</bdi>
          <IconButton icon="out" label="Sign out" onClick={() => void signOut().catch(showError)} />
        </footer>
      </aside>
      <main>
        <header>
          <IconButton className="menu" icon="menu" label="Chats" popoverTarget="chats" />
          <h2 className="name" dir="auto">{titles.get(id) ?? "New chat"}</h2>
          <Connection />
          <a className="button menu" href="#" aria-label="New chat"><Icon name="plus" /></a>
          {titles.has(id) && (
            <ConfirmButton
              icon="delete" label="Delete chat" question="Delete this chat?" action="Delete" onConfirm={deleteChat}
            >
              Its questions and answers are deleted on all of your devices. This can't be undone.
            </ConfirmButton>
          )}
        </header>
        <Chat key={id} id={id} user={user} />
        {interrupted.map((other) => other !== id && <Background key={other} id={other} user={user} />)}
      </main>
    </div>
  );
}

/** Sends what waits in a chat that is not open. A new chat is not even in the list before that. */
function Background({ id, user }: { id: string; user: string }) {
  useChat(user, id);
  return null;
}

/** A dot. Its tooltip names the gateway, for those who want to kill it. */
function Connection() {
  const { phase, gateway } = useStatus();
  const text = useOffline() ? "Offline" : "Connecting…";
  const title = phase === "online" ? `Connected to ${gateway}` : undefined;
  return <small className="status" role="status" data-phase={phase} title={title}>{!title && text}</small>;
}

/** Returns the id of the chat in the address. Without one, it begins a new chat. */
function chatId(): string {
  if (!/^#\w{1,40}$/.test(location.hash)) history.replaceState(null, "", `#${generateId()}`);
  return location.hash.slice(1);
}

function onNavigation(changed: () => void): () => void {
  addEventListener("hashchange", changed);
  return () => removeEventListener("hashchange", changed);
}
