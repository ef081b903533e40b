import { Dialog } from "@starling/ui";
import { type SyntheticEvent, useEffect, useState } from "react";
import { OnlineAvatar } from "../parts";
import { api } from "../state/chat";
import { me, reloadDirectory, useDirectory } from "../state/directory";
import { goTo } from "../state/place";

/** Creates a private room, or opens the direct messages with a person. */
export function NewChat({ onClose }: { onClose: () => void }) {
  const others = useDirectory().people.filter(({ id }) => id !== me?.id);
  const [error, setError] = useState("");
  const [isBusy, setBusy] = useState(false);
  useEffect(() => void reloadDirectory(), []);

  function open(path: string, body: object) {
    if (isBusy) return;
    setBusy(true);
    api<string>(path, body).then((channel) => {
      void reloadDirectory();
      goTo({ channel });
      onClose();
    }, ({ message }: Error) => setError(message)).finally(() => setBusy(false));
  }

  function create(event: SyntheticEvent<HTMLFormElement>) {
    event.preventDefault();
    open("rooms", { name: new FormData(event.currentTarget).get("name") });
  }

  return (
    <Dialog title="New chat" onClose={onClose}>
      <h3 className="first">Create a private room</h3>
      <form onSubmit={create}>
        <input name="name" dir="auto" aria-label="Name of the room" placeholder="Name" required maxLength={100} />
        <button className="primary">Create</button>
      </form>
      {error && <p role="alert">{error}</p>}
      <h3>Send a direct message</h3>
      {others.length === 0 && <p className="empty">Nobody else has joined yet.</p>}
      <ul className="people">
        {others.map((person) => (
          <li key={person.id}>
            <button className="row" onClick={() => open("direct", { person: person.id })}>
              <OnlineAvatar person={person} />
              <span className="name"><bdi>{person.name}</bdi></span>
            </button>
          </li>
        ))}
      </ul>
    </Dialog>
  );
}
