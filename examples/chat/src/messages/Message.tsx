import type { StarlingError } from "@starling/client";
import { useSeen } from "@starling/client/react";
import { memo, use, useEffect, useRef, useState } from "react";
import { type Content, filesOf, textOf } from "../../shared/events";
import { linkTo, linkToMessage, type Place } from "../../shared/links";
import { Confirm } from "../Dialog";
import { Avatar, Icon, IconButton, Time } from "../parts";
import { ActivityContext } from "../state/activity";
import { me, useDirectory } from "../state/directory";
import { usePageVisible } from "../state/place";
import { forget, outcomeOf, reasonOf, track, useFailedChanges } from "../writing/changes";
import { release } from "../writing/drafts";
import { Editor } from "../writing/Editor";
import { Files } from "./Files";
import type { ChatItem, ListActions } from "./lists";
import { ReactionMenu, Reactions } from "./Reactions";
import { Text } from "./Text";

interface Props {
  item: ChatItem;
  list: ListActions;
  place: Place;
  members: readonly string[] | undefined;
  /** Whether the previous message is from the same person. Then, name and picture are left out. */
  grouped?: boolean;
  inThread?: boolean;
  /** Whether the user has followed a link to it. */
  isTarget?: boolean;
  isTabStop: boolean;
  isEditing: boolean;
  /** Gets the key of the message to edit, or undefined at the end. */
  onEditing: (key: string | undefined) => void;
}

/** Keep the props the same between renders, or each new message renders all others again. */
export const Message = memo(function Message(props: Props) {
  const { item, list, place, members, grouped, inThread, isTarget, isTabStop, isEditing, onEditing } = props;
  const row = useRef<HTMLLIElement>(null);
  const [isDeleting, setDeleting] = useState(false);
  const [note, setNote] = useState("");
  const failure = useFailedChanges().find(({ mid }) => mid === item.mid);
  const from = item.own ? me?.id : item.from; // Before its first connection, the client knows no id.
  const author = useDirectory().person(from, item.info ?? (from ? undefined : { name: "Server" }));
  const [text, files] = [textOf(item), filesOf(item)];
  const replies = item.counts?.message ?? 0;
  const thread = linkTo({ ...place, thread: item.mid, reply: undefined });

  // Only the answer may have been lost, or another device has done the same.
  const isDone = item.deleted || JSON.stringify(item.payload) === JSON.stringify(failure?.content);
  useEffect(() => {
    if (failure && isDone && item.status === "sent") forget(failure);
  }, [failure, isDone, item.status]);

  const edit = () => onEditing(item.key);

  function endEditing() {
    row.current?.focus();
    onEditing(undefined);
  }

  function save(content: Content) {
    setNote("");
    if (item.mid) {
      track({ channel: place.channel, mid: item.mid, about: item.about, content }, list.edit(item, content));
    } else {
      list.discard(item);
      list.send("message", content);
    }
  }

  function remove(): undefined {
    const request = list.delete(item).then(() => release(files));
    if (item.mid) track({ channel: place.channel, mid: item.mid, about: item.about }, request);
    else request.catch((error: StarlingError) => setNote(`Not deleted: ${reasonOf(error)}.`));
  }

  function discard() {
    list.discard(item);
    release(files);
  }

  async function copyLink() {
    const { href } = new URL(linkToMessage(place.channel, item), location.href);
    try {
      await navigator.clipboard.writeText(href);
      setNote("The link is copied.");
      setTimeout(() => setNote(""), 3_000);
    } catch {
      setNote(href); // Pages without HTTPS have no clipboard.
    }
  }

  function body() {
    if (item.deleted) return <p className="text deleted">This message was deleted.</p>;
    if (text === undefined) return <p className="text deleted">This message can't be shown.</p>;
    if (isEditing) {
      const unsaved = failure?.content;
      return <Editor content={{ text, files }} unsaved={unsaved} members={members} onSave={save} onEnd={endEditing} />;
    }
    return <>{text && <Text text={text} isEdited={item.rev > 0} />}<Files files={files} /></>;
  }

  return (
    <li
      ref={row} className="message" tabIndex={isTabStop ? 0 : -1}
      data-mid={item.mid} data-grouped={grouped} data-status={item.status} data-target={isTarget}
    >
      {!grouped && <Avatar person={author} />}
      {!grouped && <p className="author"><bdi>{author.name}</bdi> <Time ts={item.ts} /></p>}
      {body()}
      {item.status === "failed" && (
        <p className="failed" role="alert">
          Not sent: {reasonOf(item.error)}.
          {item.error?.code === "rejected"
            ? <button onClick={edit}>Edit</button>
            : <button onClick={() => list.retry(item)}>Try again</button>}
          <button onClick={discard}>Discard</button>
        </p>
      )}
      {failure && (
        <p className="failed" role="alert">
          {outcomeOf(failure)}: {failure.reason}.
          <button onClick={() => (failure.content ? edit() : remove())}>Try again</button>
          <button onClick={() => forget(failure)}>Keep it as it is</button>
        </p>
      )}
      {note && <p className="note" role="status">{note}</p>}
      <div className="below">
        {!item.deleted && <Reactions item={item} list={list} />}
        {replies > 0 && !inThread && (
          <a className="replies" href={thread}><Icon name="reply" /> {replies} {replies > 1 ? "replies" : "reply"}</a>
        )}
      </div>
      {item.mid && !item.deleted && !isEditing && (
        <ReactionMenu item={item} list={list} row={row}>
          {!inThread && <a href={thread} aria-label="Reply in a thread" title="Reply"><Icon name="reply" /></a>}
          <IconButton icon="link" label="Copy the link" onClick={() => void copyLink()} />
          {item.own && text !== undefined && <IconButton icon="edit" label="Edit" onClick={edit} />}
          {item.own && <IconButton icon="delete" label="Delete" onClick={() => setDeleting(true)} />}
        </ReactionMenu>
      )}
      {!item.mid && item.status === "sending" && (
        <div className="actions"><IconButton icon="delete" label="Delete" onClick={() => setDeleting(true)} /></div>
      )}
      {isDeleting && (
        <Confirm
          title="Delete this message?" action="Delete" returnTo={row}
          onConfirm={remove} onClose={() => setDeleting(false)}
        >
          It is deleted for everybody{files.length > 0 && ", with its files"}. This can't be undone.
        </Confirm>
      )}
      {item.mid && <InActivity mid={item.mid} />}
    </li>
  );
});

/** Takes a mention or a reply out of the unread activity when the user sees it here. */
function InActivity({ mid }: { mid: string }) {
  const activity = use(ActivityContext);
  const isVisible = usePageVisible();
  const ref = useSeen(() => activity?.see(mid));
  return isVisible && activity?.unread.includes(mid) && <span ref={ref} className="in-activity" />;
}
