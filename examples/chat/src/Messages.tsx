import { type UsedMessages, useSeen } from "@starling/client/react";
import { Fragment, type KeyboardEvent, type ReactNode } from "react";
import { type Chat, textOf } from "./events";
import { Message } from "./Message";
import type { Place } from "./place";
import { useScrolling } from "./scrolling";

const day = new Intl.DateTimeFormat(undefined, { weekday: "long", month: "long", day: "numeric" });
const GROUP_MS = 5 * 60_000;

interface Props {
  list: UsedMessages<Chat>;
  place: Place;
  /** The mid of the message to scroll to. */
  target: string | undefined;
  /** What to show if there are no messages. */
  empty: string;
  inThread?: boolean;
  /** What follows the last message. */
  children?: ReactNode;
}

/** The scrollable list of a room or a thread. */
export function Messages({ list, place, target, empty, inThread, children }: Props) {
  const { items, firstUnread, more, newer, loading } = list;
  const start = useSeen(list.loadOlder);
  const end = useSeen(newer ? list.loadNewer : list.markRead);
  const scrolling = useScrolling(list, target);
  return (
    <div className="messages" {...scrolling}>
      <ol onKeyDown={moveFocus}>
        {more && <li ref={start} className="older" />}
        {items.map((item, i) => {
          const previous = items[i - 1];
          const newDay = previous ? day.format(previous.ts) !== day.format(item.ts) : !inThread;
          const unread = item.mid !== undefined && item.mid === firstUnread;
          const grouped = !newDay && !unread && previous?.type === "message" && previous.from === item.from
            && item.ts - previous.ts < GROUP_MS;
          return (
            <Fragment key={item.key}>
              {newDay && <li className="divider">{day.format(item.ts)}</li>}
              {unread && <li className="divider unread">New</li>}
              {item.type === "notice" ? <li className="notice">{textOf(item)}</li> : (
                <Message
                  item={item} list={list} place={place} grouped={grouped} inThread={inThread}
                  isTarget={target !== undefined && item.mid === target}
                  isTabStop={item === items.findLast(({ type }) => type === "message")}
                />
              )}
            </Fragment>
          );
        })}
        {items.length === 0 && !loading && !more && <li className="empty">{empty}</li>}
        <li className="seen">{children}</li>
        <li ref={end} className="edge" />
      </ol>
    </div>
  );
}

/** Tab stops at the last message, and the arrow keys lead to the others. */
function moveFocus(event: KeyboardEvent<HTMLElement>) {
  const messages = [...event.currentTarget.querySelectorAll<HTMLElement>(".message")];
  const index = messages.indexOf(event.target as HTMLElement);
  const next = index >= 0 && { ArrowUp: messages[index - 1], ArrowDown: messages[index + 1] }[event.key];
  if (!next) return;
  event.preventDefault();
  next.focus();
}
