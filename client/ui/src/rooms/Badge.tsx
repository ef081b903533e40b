// Counts and shows unread messages. The elements' first file has this, so it must not use the session.

import { type ForwardedRef, type ReactNode, useImperativeHandle, useRef } from "react";
import { fieldsOf } from "../check.js";
import type { ChatOptions, Counts, StyleProps } from "../options.js";
import { usePageScheme } from "../parts/scheme.js";
import { useOptions } from "../state/context.js";
import { attempt } from "../state/guard.js";
import { useRoom, useTotal } from "../state/rooms.js";

export interface Look extends Pick<ChatOptions, "theme" | "labels">, StyleProps {}

type Props = Look & { forwarded?: ForwardedRef<HTMLSpanElement> };
type Show = (counts: Counts) => ReactNode;

/** Counts one room, or all that are neither muted nor hidden. */
export function Counter({ channel, show }: { channel: string | undefined; show: Show }) {
  return channel ? <OfRoom channel={channel} show={show} /> : <OfAll show={show} />;
}

function OfRoom({ channel, show }: { channel: string; show: Show }) {
  const [{ unread, mentions = 0 }] = useRoom(channel);
  return show({ unread, mentions });
}

function OfAll({ show }: { show: Show }) {
  return show({ unread: useTotal("unread"), mentions: useTotal("mentions") });
}

const positive = (value: unknown) => (typeof value === "number" && value > 0 ? value : 0);

export function Badge(props: Props & Partial<Counts>) {
  const [unread, mentions] = [positive(props.unread), positive(props.mentions)];
  return unread + mentions > 0 ? <Pill {...props} unread={unread} mentions={mentions} /> : null;
}

function Pill(props: Props & Counts) {
  const { unread: count, mentions, labels, className, style, forwarded, ...own } = props;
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
      ref={ref}
      part="badge"
      className={`starling starling-badge ${className ?? ""}`}
      style={fieldsOf(style)}
      data-starling-theme={theme}
      data-mentions={mentions > 0 || undefined}
      role="img"
      aria-label={label}
    >
      {count > 99 ? "99+" : count || "@"}
    </span>
  );
}
