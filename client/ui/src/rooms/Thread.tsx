import { useMessages } from "@starling/client/react";
import { forwardRef, useEffect, useMemo, useState } from "react";
import { Conversation } from "../messages/Conversation.js";
import { RELATED, useList } from "../messages/lists.js";
import { Message } from "../messages/Message.js";
import type { ChatMessage, ChatOptions, Place, StyleProps } from "../options.js";
import { closable } from "../parts/escape.js";
import { IconButton } from "../parts/Icon.js";
import { Root } from "../Root.js";
import { useLabels, useOptions } from "../state/context.js";
import { attempt } from "../state/guard.js";
import { AuthorsContext, useAuthorsOf } from "../state/people.js";
import { type Events, keyOf, useSession } from "../state/session.js";
import { enlist } from "../state/store.js";
import { Participants } from "../writing/notifying.js";
import type { List } from "../writing/sending.js";

interface OwnProps {
  channel: string;
  /** The message that begins the thread. */
  mid: string;
  /** The mid of the reply to show, instead of the latest ones. */
  reply?: string;
  /** Adds a button that closes it. Escape does, too. */
  onClose?: () => void;
  autoFocus?: boolean;
}

export type ThreadProps = OwnProps & ChatOptions & StyleProps;

/** A message, the replies to it, and the field to write one. */
export const Thread = forwardRef<HTMLDivElement, ThreadProps>(function Thread(props, ref) {
  const { channel, mid, reply, onClose, autoFocus, ...options } = props;
  return (
    <Root name="thread" options={options} forwarded={ref} input={`${channel} ${mid}`}>
      <ThreadPane key={mid} {...{ channel, mid, reply, onClose, autoFocus }} />
    </Root>
  );
});

export function ThreadPane({ channel, mid, reply, onClose, autoFocus, room }: OwnProps & { room?: List }) {
  if (typeof mid !== "string") throw new TypeError(`mid must be a string, not ${typeof mid}`);
  const { labels, report } = useOptions();
  const [left, setLeft] = useState<string>();
  const target = reply === left ? undefined : reply;
  const list = useList(channel, { thread: mid, around: target });
  const place = useMemo(() => ({ channel, thread: mid }), [channel, mid]);
  const close = onClose && (() => attempt(report, "onClose", onClose));
  return (
    <section className="st-pane st-thread" aria-label={labels.thread} {...closable(close)}>
      <div className="st-header">
        <h2 className="st-title">{labels.thread}</h2>
        {close && <IconButton icon="close" label={labels.closeThread} onClick={close} />}
      </div>
      <AuthorsContext.Provider value={useAuthorsOf(channel, list.items)}>
        <First place={place} room={room} replies={list} />
        <Conversation list={list} place={place} target={target} autoFocus={autoFocus} onLatest={() => setLeft(reply)} />
      </AuthorsContext.Provider>
    </section>
  );
}

/** The message that begins a thread. It is loaded, unless the room's list has it. */
function First({ place, room, replies }: { place: Place; room: List | undefined; replies: List }) {
  const [{ channel, thread }, labels] = [place, useLabels()];
  const listed = room?.items.some(({ mid }) => mid === thread) ? room : undefined;
  const own = useMessages<Events>(listed ? null : channel, {
    around: thread, limit: 1, related: RELATED, ordered: true,
  });
  useEffect(() => own.keep());
  const [editing, setEditing] = useState<string>();
  const list = listed ?? own;
  const item = list.items.find(({ mid }) => mid === thread);
  useParticipants(place, item, replies);
  if (!item) {
    // It has expired, or is in a past that is hidden from the member.
    const isMissing = own.state === "joined" && !own.loading;
    return isMissing && <div className="st-first"><bdi className="st-aside">{labels.threadStartMissing}</bdi></div>;
  }
  return (
    <div className="st-first">
      <Message
        item={item} writer={list.room} may={list.may} place={place} isTabStop
        isEditing={editing === item.key} onEditing={setEditing}
      />
    </div>
  );
}

/** Tells replies whom to notify, while their thread is on the page. */
function useParticipants(place: Place, first: ChatMessage | undefined, { items, loading, more, newer }: List): void {
  const [{ threads }, key] = [useSession(), keyOf(place)];
  const participants = useMemo(() => new Participants(), [key]);
  useEffect(() => enlist(threads, { key, participants }), [threads, key, participants]);
  useEffect(() => participants.add(items), [participants, items]);
  useEffect(() => {
    participants.author ??= first?.from;
    participants.isCurrent = Boolean(first) && !loading && !newer;
    participants.hasEarlier ||= participants.isCurrent && !more;
  });
}
