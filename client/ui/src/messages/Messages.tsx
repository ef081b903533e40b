import { useStarling, useStatus } from "@starling/client/react";
import { Fragment, type ReactNode, useRef } from "react";
import { textOf } from "../check.js";
import type { ChatMessage, Place } from "../options.js";
import { Icon } from "../parts/Icon.js";
import { State } from "../parts/Placeholder.js";
import { Day, dayOf } from "../parts/Time.js";
import { useOffline } from "../state/connection.js";
import { useLabels, useLayout } from "../state/context.js";
import type { List } from "../writing/sending.js";
import { enterList, moveFocus } from "./keyboard.js";
import { useWithNotices } from "./lists.js";
import { Message } from "./Message.js";
import { useMissed, useReading, useUnreadLine } from "./reading.js";
import { Scroller } from "./Scroller.js";
import { useWindow } from "./window.js";

const GROUP_MS = 5 * 60_000;

export interface MessagesProps {
  list: List;
  /** It has a thread only if this is the list of that. Keep it the same between renders. */
  place: Place;
  /** The mid of the message to scroll to. */
  target: string | undefined;
  /** Ends showing the target, while the latest messages are not loaded. */
  onLatest: () => void;
  /** The key of the message that is being edited. */
  editing: string | undefined;
  onEditing: (key: string | undefined) => void;
  /** What follows the last message. */
  children?: ReactNode;
}

/** The scrollable list of a room or a thread. */
export function Messages({ list, place, target, onLatest, editing, onEditing, children }: MessagesProps) {
  const labels = useLabels();
  const frame = useRef<HTMLDivElement>(null);
  const rows = useWithNotices(place.thread ? null : place.channel, list);
  const { start, end, hasLatest, follows, isSettled, adjustSoon, jumpToEnd, seek } = useWindow(frame, rows, list, target);
  const edge = useReading(list, place, hasLatest && follows);
  const missed = useMissed(list, follows);
  const [unreadLine, isUnreadAbove] = useUnreadLine(list.firstUnread);

  const last = rows.at(-1);
  const written = last?.status === "sending" && !last.mid ? last.key : undefined;
  useLayout(() => {
    if (written) jumpToEnd();
  }, [written]);

  const shown = rows.slice(start, end);
  const tabStop = shown.findLast(({ type }) => type !== "notice");
  return (
    <div className="st-list">
      {follows && isUnreadAbove && (
        <button type="button" className="st-button st-jump st-up" data-new onClick={() => seek(list.firstUnread)}>
          <Icon name="send" /><span>{labels.toFirstUnread}</span>
        </button>
      )}
      <span tabIndex={-1} />
      <Scroller
        frame={frame} hasLatest={hasLatest} onChange={adjustSoon} onKeyDown={moveFocus} onFocus={enterList}
        role="log" aria-label={labels.messages} aria-live={follows && isSettled ? "polite" : "off"}
      >
        <div className="st-rows">
          {rows.length === 0 && <Nothing list={list} inThread={Boolean(place.thread)} />}
          {rows.length > 0 && list.more && <div className="st-older" />}
          {shown.map((item, i) => {
            const previous = rows[start + i - 1];
            const isNewDay = previous ? dayOf(previous.ts) !== dayOf(item.ts) : !place.thread;
            const isFirstUnread = item.mid !== undefined && item.mid === list.firstUnread;
            return (
              <Fragment key={item.key}>
                {isNewDay && <div className="st-divider"><Day ts={item.ts} /></div>}
                {isFirstUnread && <div ref={unreadLine} className="st-divider st-unread">{labels.firstUnread}</div>}
                {item.type === "notice" ? <div className="st-notice" dir="auto">{textOf(item)}</div> : (
                  <Message
                    item={item} writer={list.room} may={list.may} place={place}
                    isGrouped={!isNewDay && !isFirstUnread && continues(previous, item)}
                    isTarget={target !== undefined && item.mid === target} isTabStop={item === tabStop}
                    isEditing={item.key === editing} onEditing={onEditing}
                  />
                )}
              </Fragment>
            );
          })}
          <div className="st-seen" aria-live="off" data-latest={hasLatest}>{children}</div>
          <div ref={edge} className="st-edge" />
        </div>
      </Scroller>
      <span tabIndex={-1} />
      {!follows && (
        <button
          type="button" className="st-button st-jump" data-new={missed > 0} onClick={list.newer ? onLatest : jumpToEnd}
        >
          <Icon name="down" /><span>{missed > 0 ? labels.newMessages(missed) : labels.latest}</span>
        </button>
      )}
    </div>
  );
}

/** Reports whether a message needs no name and picture, because the previous one has the same. */
function continues(previous: ChatMessage | undefined, item: ChatMessage): boolean {
  if (!previous || previous.type === "notice" || item.ts - previous.ts >= GROUP_MS) return false;
  return previous.from === item.from && (item.deleted || !previous.deleted);
}

function Nothing({ list, inThread }: { list: List; inThread: boolean }) {
  const [labels, client, { phase }, isOffline] = [useLabels(), useStarling(), useStatus(), useOffline()];
  const of = inThread ? "thread" : "room";
  if (phase === "closed") return null;
  if (phase === "failed") {
    return <State of={of} state="failed" text={labels.roomFailed} onRetry={() => client.connect()} />;
  }
  if (list.state === "refused") return <State of={of} state="failed" text={labels.locked} />;
  if (list.loading || list.more) {
    return <State of={of} state="loading" text={isOffline ? labels.loadsLater : undefined} />;
  }
  if (inThread) return <State of={of} state="empty" text={labels.noReplies} />;
  const hint = list.may("publish") ? labels.noMessagesHint : undefined;
  return <State of={of} state="empty" title={labels.noMessages} text={hint} />;
}
