import { useEffect, useState } from "react";
import { useOptions } from "../state/context.js";

const STYLES = {
  time: { timeStyle: "short" },
  date: { month: "short", day: "numeric" },
  day: { weekday: "long", month: "long", day: "numeric" },
  year: { dateStyle: "long" },
  full: { dateStyle: "medium", timeStyle: "short" },
} satisfies Record<string, Intl.DateTimeFormatOptions>;

/** Creating a format takes longer than rendering a message. */
const formats = new Map<string, Intl.DateTimeFormat>();

function format(ts: number, style: keyof typeof STYLES, locale: string | undefined): string {
  const key = `${style} ${locale}`;
  const known = formats.get(key) ?? new Intl.DateTimeFormat(locale, STYLES[style]);
  formats.set(key, known);
  return known.format(ts);
}

/** Returns when the day of a time begins. */
export const dayOf = (ts: number) => new Date(ts).setHours(0, 0, 0, 0);

/** Shows a time. With orDate, it shows the date instead, unless that is today. */
export function Time({ ts, orDate }: { ts: number; orDate?: boolean }) {
  const { locale } = useOptions();
  return (
    <time className="st-time" dir="auto" dateTime={new Date(ts).toISOString()} title={format(ts, "full", locale)}>
      {format(ts, orDate && dayOf(ts) !== dayOf(Date.now()) ? "date" : "time", locale)}
    </time>
  );
}

/** The name of a day, which changes at midnight. */
export function Day({ ts }: { ts: number }) {
  const { labels, locale } = useOptions();
  const [now, setNow] = useState(Date.now);
  useEffect(() => {
    const timer = setTimeout(() => setNow(Date.now()), new Date(now).setHours(24, 0, 1) - Date.now());
    return () => clearTimeout(timer);
  }, [now]);
  const today = dayOf(Date.now());
  if (dayOf(ts) === today) return labels.today;
  if (dayOf(ts) === dayOf(today - 1)) return labels.yesterday;
  return format(ts, new Date(ts).getFullYear() === new Date(today).getFullYear() ? "day" : "year", locale);
}
