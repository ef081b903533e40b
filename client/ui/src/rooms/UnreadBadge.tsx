import type { ChatOptions } from "../options.js";
import { useOptions } from "../state/context.js";
import { useRoom, useRooms } from "../state/rooms.js";

type Look = Pick<ChatOptions, "theme" | "labels">;

export interface UnreadBadgeProps extends Look {
  /** Counts only this room. Default: all that are neither muted nor hidden. */
  channel?: string;
  /** Shows this number instead. */
  count?: number;
}

/** The number of unread messages, or nothing. */
export function UnreadBadge({ channel, count, ...look }: UnreadBadgeProps) {
  if (count !== undefined) return <Badge count={count} {...look} />;
  return channel ? <OfRoom channel={channel} {...look} /> : <OfAll {...look} />;
}

function OfRoom({ channel, ...look }: Look & { channel: string }) {
  return <Badge count={useRoom(channel)[0].unread} {...look} />;
}

function OfAll(look: Look) {
  const { inbox, rooms } = useRooms();
  const sum = (all: readonly { unread: number; muted?: boolean }[]) => (
    all.reduce((total, { unread, muted }) => total + (muted ? 0 : unread), 0));
  const watched = sum(inbox.entries) - sum(rooms);
  return <Badge count={inbox.unread - watched} {...look} />;
}

function Badge({ count, theme, labels }: Look & { count: number }) {
  const outer = useOptions();
  if (count <= 0) return null;
  const label = (labels?.unread ?? outer.labels.unread)(count);
  return (
    <span className="starling starling-badge" data-starling-theme={theme ?? outer.theme} role="img" aria-label={label}>
      {count > 99 ? "99+" : count}
    </span>
  );
}
