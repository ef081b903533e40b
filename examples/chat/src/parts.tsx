// Small parts that several components use.

import { type ComponentProps, type ReactNode, useEffect, useId, useRef } from "react";
import type { Person } from "./directory";

const ICONS = {
  close: "M6 6l12 12M18 6L6 18",
  delete: "M4 7h16M9 7V4h6v3M6 7l1 13h10l1-13M10 11v5M14 11v5",
  down: "M12 5v14M6 13l6 6 6-6",
  edit: "M4 20l1-5L16 4l4 4L9 19zM13.5 6.5l4 4",
  general: "M5 9h15M4 15h15M10 4L8 20M16 4l-2 16",
  link: "M10 14l4-4M11 7l1.5-1.5a4.2 4.2 0 016 6L17 13M13 17l-1.5 1.5a4.2 4.2 0 01-6-6L7 11",
  lock: "M6 11h12v9H6zM8.5 11V8a3.5 3.5 0 017 0v3",
  menu: "M4 7h16M4 12h16M4 17h16",
  out: "M10 4H5v16h5M10 12h10M16 8l4 4-4 4",
  plus: "M12 5v14M5 12h14",
  react: "M3 12a9 9 0 1018 0 9 9 0 10-18 0M8.5 14.5q3.5 3.5 7 0M9 9.5v.5M15 9.5v.5",
  reply: "M4 5h16v11H10l-4 4v-4H4z",
  search: "M4 10.5a6.5 6.5 0 1013 0 6.5 6.5 0 10-13 0M15.5 15.5L20 20",
  send: "M12 19V5M6 11l6-6 6 6",
};

export function Icon({ name }: { name: keyof typeof ICONS }) {
  return <svg className="icon" viewBox="0 0 24 24" aria-hidden><path d={ICONS[name]} /></svg>;
}

export function IconButton(
  { icon, label, ...props }: { icon: keyof typeof ICONS; label: string } & ComponentProps<"button">,
) {
  return <button type="button" aria-label={label} title={label} {...props}><Icon name={icon} /></button>;
}

export function Avatar({ person }: { person: Person }) {
  return <img className="avatar" src={person.avatar} alt="" />;
}

/** Shows "Ada, Ben, and Cleo", in which each name keeps its own direction. */
export function Names({ people }: { people: Person[] }) {
  const names = people.map(({ name }) => name);
  const shown = names.length > 4 ? [...names.slice(0, 3), `${names.length - 3} others`] : names;
  const parts = new Intl.ListFormat("en").formatToParts(shown);
  return parts.map(({ type, value }, i) => (type === "element" ? <bdi key={i}>{value}</bdi> : value));
}

/** A modal dialog. The browser keeps the focus in it, closes it on Escape, and then returns the focus. */
export function Dialog({ title, onClose, children }: { title: string; onClose: () => void; children: ReactNode }) {
  const dialog = useRef<HTMLDialogElement>(null);
  const id = useId();
  useEffect(() => {
    dialog.current?.showModal();
    dialog.current?.querySelector("input")?.focus();
  }, []);
  return (
    <dialog ref={dialog} aria-labelledby={id} closedby="any" onClose={onClose}>
      <header>
        <h2 id={id}>{title}</h2>
        <IconButton icon="close" label="Close" onClick={() => dialog.current?.close()} />
      </header>
      {children}
    </dialog>
  );
}

const time = new Intl.DateTimeFormat(undefined, { timeStyle: "short" });
const date = new Intl.DateTimeFormat(undefined, { month: "short", day: "numeric" });

/** Shows a time. With orDate, it shows the date instead, unless that is today. */
export function Time({ ts, orDate }: { ts: number; orDate?: boolean }) {
  const at = new Date(ts);
  const format = orDate && at.toDateString() !== new Date().toDateString() ? date : time;
  return <time dateTime={at.toISOString()} title={at.toLocaleString()}>{format.format(at)}</time>;
}
