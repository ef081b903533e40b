import { type ForwardedRef, forwardRef, useImperativeHandle, useRef } from "react";
import { fieldsOf } from "../check.js";
import type { ChatOptions, StyleProps } from "../options.js";
import { Boundary } from "../parts/Boundary.js";
import { usePageScheme } from "../parts/scheme.js";
import { useOptions } from "../state/context.js";
import { attempt } from "../state/guard.js";
import { useOwner } from "../state/owner.js";
import { useRoom, useTotal } from "../state/rooms.js";

interface Look extends Pick<ChatOptions, "theme" | "labels">, StyleProps {}

export interface UnreadBadgeProps extends Look {
  /** Counts only this room. Default: all that are neither muted nor hidden. */
  channel?: string;
  /** Shows this number instead. */
  count?: number;
  /** Beside `count`: the number of unread mentions. */
  mentions?: number;
}

type Props = Look & { forwarded: ForwardedRef<HTMLSpanElement> };

/** The number of unread messages. Without any, it shows "@" if there are unread mentions, or else nothing. */
export const UnreadBadge = forwardRef<HTMLSpanElement, UnreadBadgeProps>(function UnreadBadge(props, forwarded) {
  const { channel, count, mentions, ...look } = props;
  if (count !== undefined) return <Count count={count} mentions={mentions} forwarded={forwarded} {...look} />;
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
  const [{ unread, mentions }] = useRoom(channel);
  return <Count count={unread} mentions={mentions} {...props} />;
}

function OfAll(props: Props) {
  return <Count count={useTotal("unread")} mentions={useTotal("mentions")} {...props} />;
}

const positive = (value: unknown) => (typeof value === "number" && value > 0 ? value : 0);

function Count(props: Props & { count: number; mentions: number | undefined }) {
  const [count, mentions] = [positive(props.count), positive(props.mentions)];
  return count + mentions > 0 ? <Badge {...props} count={count} mentions={mentions} /> : null;
}

function Badge(props: Props & { count: number; mentions: number }) {
  const { count, mentions, labels, className, style, forwarded, ...own } = props;
  const outer = useOptions();
  const [ref, theme] = [useRef<HTMLSpanElement>(null), own.theme ?? outer.theme];
  useImperativeHandle(forwarded, () => ref.current as HTMLSpanElement, []);
  usePageScheme(ref, theme);

  function wordsFor(name: "unread" | "unreadMentions", number: number): string[] {
    if (number === 0) return [];
    const given = attempt(outer.report, `labels.${name}`, () => labels?.[name]?.(number));
    return [typeof given === "string" ? given : outer.labels[name](number)];
  }

  const label = [...wordsFor("unread", count), ...wordsFor("unreadMentions", mentions)].join(", ");
  return (
    <span
      ref={ref} className={`starling starling-badge ${className ?? ""}`} style={fieldsOf(style)}
      data-starling-theme={theme} data-mentions={mentions > 0 || undefined} role="img" aria-label={label}
    >
      {count > 99 ? "99+" : count || "@"}
    </span>
  );
}
