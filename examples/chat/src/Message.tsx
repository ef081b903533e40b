import type { ItemOf } from "@starling/client/messages";
import type { UsedMessages } from "@starling/client/react";
import { type KeyboardEvent, useRef, useState } from "react";
import { useDirectory } from "./directory";
import { type Chat, EMOJIS, MAX_TEXT, textOf } from "./events";
import { isComposing } from "./keys";
import { Avatar, Icon, IconButton, Time } from "./parts";
import { linkTo, linkToMessage, type Place } from "./place";
import { Reactions, toggleReaction } from "./Reactions";

interface Props {
  item: ItemOf<Chat>;
  list: UsedMessages<Chat>;
  place: Place;
  /** Whether the previous message is from the same person. Then, name and picture are left out. */
  grouped?: boolean;
  inThread?: boolean;
  /** Whether the user has followed a link to it. */
  isTarget?: boolean;
  isTabStop: boolean;
}

export function Message({ item, list, place, grouped, inThread, isTarget, isTabStop }: Props) {
  const row = useRef<HTMLLIElement>(null);
  const [mode, setMode] = useState<"edit" | "react">();
  const [note, setNote] = useState("");
  const author = useDirectory().person(item.from, item.info ?? (item.from ? undefined : { name: "Server" }));
  const text = textOf(item);
  const replies = item.counts?.message ?? 0;
  const thread = linkTo({ ...place, thread: item.mid, reply: undefined });

  /** Ends a mode, whose controls have the focus. */
  function end() {
    setMode(undefined);
    row.current?.focus();
  }

  function closeEmojis(event: KeyboardEvent) {
    if (mode !== "react" || event.key !== "Escape") return;
    event.stopPropagation(); // Escape would also close the thread.
    end();
  }

  function save(changed: string) {
    setNote("");
    if (item.mid) {
      list.edit(item, { text: changed }).catch(({ message }: Error) => setNote(`Not changed: ${message}.`));
    } else {
      list.discard(item);
      list.send("message", { text: changed });
    }
  }

  function remove() {
    if (!confirm("Delete this message?")) return;
    list.delete(item).catch(({ message }: Error) => setNote(`Not deleted: ${message}.`));
  }

  async function copyLink() {
    const { href } = new URL(linkToMessage(place.channel, item), location.href);
    try {
      await navigator.clipboard.writeText(href);
      setNote("The link is copied.");
      setTimeout(() => setNote(""), 3_000);
    } catch {
      prompt("Copy this link:", href); // Pages without HTTPS have no clipboard.
    }
  }

  return (
    <li
      ref={row} className="message" tabIndex={isTabStop ? 0 : -1}
      data-mid={item.mid} data-grouped={grouped} data-status={item.status} data-target={isTarget}
    >
      {!grouped && <Avatar person={author} />}
      {!grouped && <p className="author"><bdi>{author.name}</bdi> <Time ts={item.ts} /></p>}
      {item.deleted ? <p className="text deleted">This message was deleted.</p>
        : text === undefined ? <p className="text deleted">This message can't be shown.</p>
        : mode === "edit" ? <Editor text={text} onSave={save} onEnd={end} />
        : <p className="text" dir="auto">{text}{item.rev > 0 && <> <small dir="ltr">(edited)</small></>}</p>}
      {item.status === "failed" && (
        <p className="failed" role="alert">
          Not sent: {item.error?.message}.
          {item.error?.code === "rejected"
            ? <button onClick={() => setMode("edit")}>Edit</button>
            : <button onClick={() => list.retry(item)}>Try again</button>}
          <button onClick={() => list.discard(item)}>Discard</button>
        </p>
      )}
      {note && <p className="note" role="status">{note}</p>}
      <div className="below">
        {!item.deleted && <Reactions item={item} list={list} />}
        {replies > 0 && !inThread && (
          <a className="replies" href={thread}><Icon name="reply" /> {replies} {replies > 1 ? "replies" : "reply"}</a>
        )}
      </div>
      {item.mid && !item.deleted && mode !== "edit" && (
        <p className="actions" onKeyDown={closeEmojis}>
          <IconButton
            icon="react" label="React" aria-expanded={mode === "react"}
            onClick={() => setMode(mode ? undefined : "react")}
          />
          {mode === "react" ? EMOJIS.map((emoji) => (
            <button key={emoji} onClick={() => { toggleReaction(list, item, emoji); end(); }}>{emoji}</button>
          )) : (
            <>
              {!inThread && <a href={thread} aria-label="Reply in a thread" title="Reply"><Icon name="reply" /></a>}
              <IconButton icon="link" label="Copy the link" onClick={() => void copyLink()} />
              {item.own && text && <IconButton icon="edit" label="Edit" onClick={() => setMode("edit")} />}
              {item.own && <IconButton icon="delete" label="Delete" onClick={remove} />}
            </>
          )}
        </p>
      )}
    </li>
  );
}

function Editor({ text, onSave, onEnd }: { text: string; onSave: (text: string) => void; onEnd: () => void }) {
  const [draft, setDraft] = useState(text);

  function save() {
    onEnd();
    if (draft.trim() && draft.trim() !== text) onSave(draft.trim());
  }

  function onKeyDown(event: KeyboardEvent<HTMLTextAreaElement>) {
    if (isComposing(event) || event.shiftKey || (event.key !== "Enter" && event.key !== "Escape")) return;
    event.preventDefault();
    event.stopPropagation(); // Escape would also close the thread.
    if (event.key === "Enter") save();
    else onEnd();
  }

  return (
    <div className="editor">
      <textarea
        dir="auto" aria-label="Edit the message" maxLength={MAX_TEXT} autoFocus
        value={draft} onChange={({ target }) => setDraft(target.value)} onKeyDown={onKeyDown}
        onFocus={({ target }) => target.setSelectionRange(draft.length, draft.length)}
      />
      <button className="primary" onClick={save}>Save</button>
      <button onClick={onEnd}>Cancel</button>
    </div>
  );
}
