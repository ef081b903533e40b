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

/** Returns when today has begun, and renders again at midnight. */
function useToday(isNeeded: boolean): number {
  const [now, setNow] = useState(Date.now);
  useEffect(() => {
    if (!isNeeded) return undefined;
    const [update, controller] = [() => setNow(Date.now()), new AbortController()];
    const timer = setTimeout(update, new Date(now).setHours(24, 0, 1) - Date.now());
    // Timers pause while a device sleeps.
    for (const type of ["visibilitychange", "focus"]) addEventListener(type, update, { signal: controller.signal });
    return () => {
      clearTimeout(timer);
      controller.abort();
    };
  }, [now, isNeeded]);
  return dayOf(Date.now());
}

/** Shows a time. With orDate, it shows the date instead, unless that is today. */
export function Time({ ts, orDate = false }: { ts: number; orDate?: boolean }) {
  const [{ locale }, today] = [useOptions(), useToday(orDate)];
  const time = new Date(ts).getTime();
  if (Number.isNaN(time)) return null;
  return (
    <time className="st-time" dir="auto" dateTime={new Date(time).toISOString()} title={format(time, "full", locale)}>
      {format(time, orDate && dayOf(time) !== today ? "date" : "time", locale)}
    </time>
  );
}

/** The name of a day. */
export function Day({ ts }: { ts: number }) {
  const [{ labels, locale }, today] = [useOptions(), useToday(true)];
  const isThisYear = new Date(ts).getFullYear() === new Date(today).getFullYear();
  const word = { [today]: labels.today, [dayOf(today - 1)]: labels.yesterday }[dayOf(ts)];
  return <span>{word ?? format(ts, isThisYear ? "day" : "year", locale)}</span>;
}
