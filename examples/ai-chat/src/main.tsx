import { Starling } from "@starling/client";
import { StarlingProvider, useMessages, useStatus } from "@starling/client/react";
import { generateId } from "ai";
import { useState, useSyncExternalStore } from "react";
import { createRoot } from "react-dom/client";
import { Chat } from "./Chat.tsx";

async function api(path: string, body?: object): Promise<Response> {
  const post = { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(body) };
  const response = await fetch(`/api/${path}`, body && post);
  if (!response.ok) throw new Error(await response.text());
  return response;
}

function SignIn() {
  const [error, setError] = useState<Error>();
  return (
    <main>
      <form className="sign-in" action={(form) => api("session", Object.fromEntries(form)).then(() => location.reload(), setError)}>
        <h1>AI chat</h1>
        <p>Choose a name and a password. Enter the same on another device to see your chats there.</p>
        <label>Name <input name="name" autoComplete="username" maxLength={100} required autoFocus /></label>
        <label>Password <input name="password" type="password" autoComplete="current-password" minLength={8} required /></label>
        {error && <p role="alert">{error.message}</p>}
        <button className="primary">Sign in</button>
      </form>
    </main>
  );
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

function App({ user }: { user: string }) {
  const id = useSyncExternalStore(onNavigation, chatId);
  const { phase, gateway } = useStatus();
  const { items } = useMessages<{ chat: { id: string; title: string } }>(`chats:${user}`, { presence: "none" });
  const titles = new Map(items.flatMap(({ payload }) => (payload ? [[payload.id, payload.title] as const] : [])).reverse());
  return (
    <>
      <header>
        <h1>AI chat</h1>
        <small role="status">{phase === "online" ? gateway : "Connecting…"}</small>
        <button popoverTarget="chats" disabled={titles.size === 0}>Chats</button>
        <nav id="chats" popover="auto" aria-label="Chats" onClick={(event) => event.currentTarget.hidePopover()}>
          {[...titles].map(([to, title]) => <a key={to} href={`#${to}`} aria-current={to === id} dir="auto">{title}</a>)}
        </nav>
        <a className="button" href="#">New chat</a>
      </header>
      <Chat key={id} id={id} user={user} />
    </>
  );
}

const user = await (await api("session")).json() as string | null;
const getToken = async () => await (await api("token")).json() as string;
createRoot(document.getElementById("root")!).render(user
  ? <StarlingProvider client={new Starling(`ws://${location.hostname}:8080/ws`, { getToken })}><App user={user} /></StarlingProvider>
  : <SignIn />);
