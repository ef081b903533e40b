import { Dialog } from "@starling/ui";
import { plainOf } from "@starling/ui/text";
import { memo, useEffect, useState } from "react";
import { MAX_QUERY, MAX_RESULTS, type Stored } from "../shared/api";
import { filesOf, textOf } from "../shared/events";
import { patternsOf } from "../shared/patterns";
import { MessageLink } from "./MessageLink";
import { api } from "./state/chat";

const PAUSE_MS = 200;
/** How much of a text to show before its first match. */
const LEAD = 40;

interface Result {
  query: string;
  found: Stored[];
  status?: string;
}

/** Searches the messages in this person's rooms, as they type. */
export function Search({ onClose }: { onClose: () => void }) {
  const [typed, setTyped] = useState("");
  const [result, setResult] = useState<Result>({ query: "", found: [] });
  const query = typed.trim();

  useEffect(() => {
    const controller = new AbortController();
    const timer = setTimeout(async () => {
      const next = await find(query, controller.signal);
      if (!controller.signal.aborted) setResult(next);
    }, PAUSE_MS);
    return () => {
      controller.abort();
      clearTimeout(timer);
    };
  }, [query]);

  return (
    <Dialog title="Search" className="finder" onClose={onClose}>
      <input
        dir="auto" aria-label="Words to search for" placeholder="Words in any of your rooms" enterKeyHint="search"
        value={typed} onChange={({ target }) => setTyped(target.value)}
      />
      <ul className="results" aria-busy={result.query !== query}>
        {result.found.map((message) => (
          <li key={message.mid} onClick={onClose}>
            <MessageLink message={message}><Excerpt message={message} query={result.query} /></MessageLink>
          </li>
        ))}
      </ul>
      <p className="empty" role="status">{result.query === query ? result.status : query && "Searching…"}</p>
    </Dialog>
  );
}

async function find(query: string, signal: AbortSignal): Promise<Result> {
  if (!query) return { query, found: [] };
  if (query.length > MAX_QUERY) return { query, found: [], status: `Search for up to ${MAX_QUERY} characters.` };
  try {
    const found = await api<Stored[]>(`search?${new URLSearchParams({ q: query })}`, undefined, { signal });
    if (found.length === 0) return { query, found, status: "No message has these words." };
    if (found.length < MAX_RESULTS) return { query, found };
    return { query, found, status: `These are the latest ${MAX_RESULTS}. Add a word to find older ones.` };
  } catch (error) {
    return { query, found: [], status: (error as Error).message };
  }
}

/** Shows a message from shortly before its first match, and marks all matches. */
const Excerpt = memo(function Excerpt({ message, query }: { message: Stored; query: string }) {
  const [typed, patterns] = [textOf(message) ?? "", patternsOf(query)];
  const plain = plainOf(typed);
  // A match can be in the Markdown itself, such as in a link's address.
  const hidesMatch = patterns.map((pattern) => new RegExp(pattern, "u"))
    .some((pattern) => pattern.test(typed) && !pattern.test(plain));
  const text = [hidesMatch ? typed : plain, ...filesOf(message).map(({ name }) => `📎 ${name}`)].join(" ").trim();
  const [before = "", ...parts] = text.split(new RegExp(`(${patterns.join("|")})`, "u"));
  const letters = Array.from(new Intl.Segmenter().segment(before), ({ segment }) => segment);
  return (
    <>
      {letters.length > LEAD ? `…${letters.slice(-LEAD).join("")}` : before}
      {parts.map((part, i) => (i % 2 === 0 ? <mark key={i}>{part}</mark> : part))}
    </>
  );
});
