import { useEffect, useState } from "react";
import { api } from "./chat";
import { useDirectory } from "./directory";
import { textOf } from "./events";
import { Avatar, Dialog, Time } from "./parts";
import { linkToMessage } from "./place";

/** A row of the table starling.messages. */
interface Found {
  channel: string;
  mid: string;
  about: string | null;
  sender: string | null;
  info: object | null;
  at: string;
  payload: unknown;
}

/** Searches the messages in this person's rooms. */
export function Search({ onClose }: { onClose: () => void }) {
  const [query, setQuery] = useState("");
  const [{ found = [], status }, setResult] = useState<{ found?: Found[]; status?: string }>({});
  const { person, room } = useDirectory();

  useEffect(() => {
    let isCurrent = true;
    const timer = setTimeout(async () => {
      const result = !query.trim() ? {} : await api<Found[]>(`search?${new URLSearchParams({ q: query })}`).then(
        (rows) => ({ found: rows, status: rows.length > 0 ? undefined : "No message has these words." }),
        ({ message }: Error) => ({ status: message }),
      );
      if (isCurrent) setResult(result);
    }, 200);
    return () => {
      isCurrent = false;
      clearTimeout(timer);
    };
  }, [query]);

  return (
    <Dialog title="Search" onClose={onClose}>
      <input
        dir="auto" aria-label="Words to search for" placeholder="Words in any of your rooms" enterKeyHint="search"
        value={query} onChange={({ target }) => setQuery(target.value)}
      />
      {status && <p className="empty" role="status">{status}</p>}
      <ul className="results">
        {found.map((row) => (
          <li key={row.mid}>
            <a className="message" href={linkToMessage(row.channel, row)} onClick={onClose}>
              <Avatar person={person(row.sender, row.info)} />
              <p className="author">
                <bdi>{person(row.sender, row.info).name}</bdi>
                <small>in</small> <bdi>{room(row.channel)?.name ?? "direct messages"}</bdi>
                <Time ts={Date.parse(row.at)} orDate />
              </p>
              <p className="text" dir="auto">{textOf(row)}</p>
            </a>
          </li>
        ))}
      </ul>
    </Dialog>
  );
}
