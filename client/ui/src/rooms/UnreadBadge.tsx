import { type ForwardedRef, forwardRef, useImperativeHandle, useRef } from "react";
import { fieldsOf } from "../check.js";
import type { ChatOptions, StyleProps } from "../options.js";
import { Boundary } from "../parts/Boundary.js";
import { usePageScheme } from "../parts/scheme.js";
import { useOptions } from "../state/context.js";
import { attempt } from "../state/guard.js";
import { useOwner } from "../state/owner.js";
import { useRoom, useRooms } from "../state/rooms.js";

interface Look extends Pick<ChatOptions, "theme" | "labels">, StyleProps {}

export interface UnreadBadgeProps extends Look {
  /** Counts only this room. Default: all that are neither muted nor hidden. */
  channel?: string;
  /** Shows this number instead. */
  count?: number;
}

type Props = Look & { forwarded: ForwardedRef<HTMLSpanElement> };

/** The number of unread messages, or nothing. */
export const UnreadBadge = forwardRef<HTMLSpanElement, UnreadBadgeProps>(function UnreadBadge(props, forwarded) {
  const { channel, count, ...look } = props;
  if (count !== undefined) return <Count count={count} forwarded={forwarded} {...look} />;
  return <Counted {...{ channel, forwarded }} {...look} />;
});

function Counted({ channel, ...props }: Props & { channel: string | undefined }) {
  return (
    <Boundary key={useOwner()} source="badge" input={channel}>
      {channel ? <OfRoom channel={channel} {...props} /> : <OfAll {...props} />}
    </Boundary>
  );
}

function OfRoom({ channel, ...props }: Props & { channel: string }) {
  return <Count count={useRoom(channel)[0].unread} {...props} />;
}

function OfAll(props: Props) {
  const { inbox, rooms } = useRooms();
  const sum = (all: readonly { unread: number; muted?: boolean }[]) => (
    all.reduce((total, { unread, muted }) => total + (muted ? 0 : unread), 0));
  const watched = sum(inbox.entries) - sum(rooms);
  return <Count count={inbox.unread - watched} {...props} />;
}

function Count(props: Props & { count: number }) {
  return typeof props.count === "number" && props.count > 0 ? <Badge {...props} /> : null;
}

function Badge({ count, labels, className, style, forwarded, ...own }: Props & { count: number }) {
  const outer = useOptions();
  const [ref, theme] = [useRef<HTMLSpanElement>(null), own.theme ?? outer.theme];
  useImperativeHandle(forwarded, () => ref.current as HTMLSpanElement, []);
  usePageScheme(ref, theme);
  const given = attempt(outer.report, "labels.unread", () => labels?.unread?.(count));
  const label = typeof given === "string" ? given : outer.labels.unread(count);
  return (
    <span
      ref={ref} className={`starling starling-badge ${className ?? ""}`} style={fieldsOf(style)}
      data-starling-theme={theme} role="img" aria-label={label}
    >
      {count > 99 ? "99+" : count}
    </span>
  );
}
