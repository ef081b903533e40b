import { useOptions } from "../state/context.js";
import { dayOf, useToday } from "./clock.js";

const STYLES = {
  time: { timeStyle: "short" },
  date: { month: "short", day: "numeric" },
  earlier: { year: "numeric", month: "short", day: "numeric" },
  day: { weekday: "long", month: "long", day: "numeric" },
  year: { dateStyle: "long" },
  full: { dateStyle: "medium", timeStyle: "short" },
} satisfies Record<string, Intl.DateTimeFormatOptions>;

/** Creating a format takes longer than rendering a message. Each keeps its zone, so they are for UTC. */
const formats = new Map<string, Intl.DateTimeFormat>();

function format(ts: number, style: keyof typeof STYLES, locale: string | undefined): string {
  const key = `${style} ${locale}`;
  const known = formats.get(key) ?? new Intl.DateTimeFormat(locale, { ...STYLES[style], timeZone: "UTC" });
  formats.set(key, known);
  return known.format(ts - new Date(ts).getTimezoneOffset() * 60_000);
}

const yearOf = (ts: number) => new Date(ts).getFullYear();

/** Shows a time. With orDate, it shows the date instead, unless that is today. */
export function Time({ ts, orDate = false }: { ts: number; orDate?: boolean }) {
  const [{ locale }, today] = [useOptions(), useToday()];
  const time = new Date(ts).getTime();
  if (Number.isNaN(time)) return null;
  const date = yearOf(time) === yearOf(today) ? "date" : "earlier";
  return (
    <time className="st-time" dir="auto" dateTime={new Date(time).toISOString()} title={format(time, "full", locale)}>
      {format(time, orDate && dayOf(time) !== today ? date : "time", locale)}
    </time>
  );
}

/** The name of a day. */
export function Day({ ts }: { ts: number }) {
  const [{ labels, locale }, today] = [useOptions(), useToday()];
  const isThisYear = yearOf(ts) === yearOf(today);
  const word = { [today]: labels.today, [dayOf(today - 1)]: labels.yesterday }[dayOf(ts)];
  return <span>{word ?? format(ts, isThisYear ? "day" : "year", locale)}</span>;
}
