import { type UsedMentions, useInbox, useMentions, useStarling, useStatus } from "@starling/client/react";
import { forwardRef, type MouseEvent, useState } from "react";
import type { ChatOptions, Place, StyleProps } from "../options.js";
import { closable } from "../parts/escape.js";
import { IconButton } from "../parts/Icon.js";
import { State } from "../parts/Placeholder.js";
import { Root } from "../Root.js";
import { useOffline } from "../state/connection.js";
import { NavigateContext, useLabels, useOptions, useStable } from "../state/context.js";
import { attempt } from "../state/guard.js";
import { useRoomsOf } from "../state/rooms.js";
import type { Events } from "../state/session.js";
import type { Failure } from "../state/work.js";
import { reasonOf } from "../writing/changes.js";
import { type Found, FoundList } from "./FoundList.js";

interface OwnProps {
  /** What is open. The mention that leads there is marked. */
  selected?: Place | null;
  /** Opens a mention's place. Without it, the links of the option `linkTo` do. */
  onNavigate?: (place: Place) => void;
  /** Adds a button that closes the list. Escape does, too. */
  onClose?: () => void;
}

export type MentionsProps = OwnProps & ChatOptions & StyleProps;

/** The messages that name the member, from all rooms, newest first. */
export const Mentions = forwardRef<HTMLDivElement, MentionsProps>(function Mentions(props, ref) {
  const { selected, onNavigate, onClose, ...options } = props;
  return (
    <Root name="mentions" options={options} forwarded={ref}>
      <Pane {...{ selected, onNavigate, onClose }} />
    </Root>
  );
});

function Pane({ selected, onNavigate, onClose }: OwnProps) {
  const { labels, markRead = true, report } = useOptions();
  const navigate = useStable((place: Place) => attempt(report, "onNavigate", () => onNavigate?.(place)));
  const close = onClose && (() => attempt(report, "onClose", onClose));
  const list = useMentions<Events>();
  const { messages, hasUnread, error, clear, clearAll } = useClearing(list.entries);
  const roomOf = useRoomsOf(messages.map(({ channel }) => channel));

  function onClear({ currentTarget }: MouseEvent, message: Found) {
    // The button is about to vanish.
    currentTarget.parentElement?.querySelector<HTMLElement>(".st-entry")?.focus();
    clear(message);
  }

  const actionsOf = (message: Found) => message.unread && (
    <IconButton icon="check" label={labels.markRead} onClick={(event) => onClear(event, message)} />);
  return (
    <section className="st-mentions" aria-label={labels.mentions} {...closable(close)}>
      <div className="st-header" part="header">
        {close && <IconButton className="st-leave" icon="back" label={labels.back} onClick={close} />}
        <h2 className="st-title">{labels.mentions}</h2>
        {markRead && messages.length > 0 && (
          <IconButton icon="checks" label={labels.markAllRead} aria-disabled={!hasUnread} onClick={clearAll} />
        )}
      </div>
      {error && (
        <div className="st-aside st-error" role="alert">
          {labels.because(labels.notMarked, reasonOf(error, labels))}
        </div>
      )}
      <NavigateContext.Provider value={onNavigate && navigate}>
        <FoundList
          label={labels.mentions} messages={messages} roomOf={roomOf} selected={selected} onEnd={list.loadMore}
          {...markRead && { onOpen: clear, actionsOf }}
        >
          <Status list={list} />
        </FoundList>
      </NavigateContext.Provider>
    </section>
  );
}

function Status({ list }: { list: UsedMentions<Events> }) {
  const [labels, client, { phase }, isOffline] = [useLabels(), useStarling(), useStatus(), useOffline()];
  const retry = () => (phase === "failed" ? client.connect() : list.reload());
  if (list.error) return <State of="rooms" state="failed" text={labels.mentionsFailed} onRetry={retry} />;
  if (list.entries.length > 0 || phase === "closed") return null;
  if (list.loading || list.more) return <State of="rooms" state="loading" text={isOffline ? labels.loadsLater : ""} />;
  return <State of="rooms" state="empty" title={labels.noMentions} text={labels.noMentionsHint} />;
}

/** Marks mentions as read, and shows that at once: the gateway's event can take a second. */
function useClearing(entries: readonly Found[]) {
  const [client, inbox] = [useStarling<Events>(), useInbox<Events>()];
  const [cleared, setCleared] = useState<ReadonlySet<string | undefined>>(new Set());
  const [error, setError] = useState<Failure>();
  const messages = entries.map((one) => (one.unread && cleared.has(one.mid) ? { ...one, unread: false } : one));
  const unread = messages.filter((one) => one.unread);

  function show(some: readonly Found[], request: Promise<unknown>) {
    const mids = some.map(({ mid }) => mid);
    setError(undefined);
    setCleared((before) => new Set([...before, ...mids]));
    request.catch((failure: Failure) => {
      setCleared((before) => new Set([...before].filter((mid) => !mids.includes(mid))));
      setError(failure);
    });
  }

  /** A position also covers the earlier mentions in the same room or thread. */
  function clear({ channel, mid, about, ts, unread: isUnread }: Found) {
    if (!mid || !isUnread) return;
    const covers = (one: Found) => one.channel === channel && one.about === about && (one.ts < ts || one.mid === mid);
    show(unread.filter(covers), client.channel(channel).markRead(mid, { about }));
  }

  /** The inbox also knows of mentions on the pages that are not loaded, but only of 100 rooms at a time. */
  async function clearAll() {
    const done = new Set<string>();
    const { memberId } = client.status;
    let channels = [...unread, ...inbox.entries.filter(({ mentions }) => mentions)].map(({ channel }) => channel);
    while (channels.length > 0 && client.status.memberId === memberId) {
      await Promise.all([...new Set(channels)].map((channel) => {
        const request = client.channel(channel).clearMentions();
        show(unread.filter((one) => one.channel === channel), request);
        done.add(channel);
        return request;
      }));
      const { mentioned = [] } = await client.inbox({ limit: 1, total: true });
      channels = mentioned.filter((channel) => !done.has(channel));
    }
  }

  const hasUnread = inbox.mentions > 0 || unread.length > 0;
  return { messages, hasUnread, error, clear, clearAll: () => void clearAll().catch(setError) };
}
