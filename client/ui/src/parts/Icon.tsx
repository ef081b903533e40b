import type { ComponentPropsWithoutRef } from "react";

const ICONS = {
  at: "M8 12a4 4 0 108 0 4 4 0 10-8 0M16 8v5a2.5 2.5 0 005 0v-1a9 9 0 10-3.6 7.2",
  attach: "M19.5 11.5l-7.3 7.3a4.8 4.8 0 01-6.8-6.8l7.6-7.6a3.2 3.2 0 014.5 4.5L10 16.4a1.6 1.6 0 01-2.3-2.3l6.8-6.8",
  back: "M15 5l-7 7 7 7",
  check: "M5 12.5l4.5 4.5L19 7.5",
  checks: "M2 12.5L6.5 17 16 7.5M11.5 16l1 1L22 7.5",
  clock: "M3 12a9 9 0 1018 0 9 9 0 10-18 0M12 7v5l3.5 2",
  close: "M6 6l12 12M18 6L6 18",
  copy: "M9 9h11v11H9zM15 9V4H4v11h5",
  delete: "M4 7h16M9 7V4h6v3M6 7l1 13h10l1-13M10 11v5M14 11v5",
  down: "M12 5v14M6 13l6 6 6-6",
  edit: "M4 20l1-5L16 4l4 4L9 19zM13.5 6.5l4 4",
  file: "M6 3h8l4 4v14H6zM14 3v4h4M9 12h6M9 16h6",
  fold: "M5 9l7 7 7-7",
  hash: "M5 9h15M4 15h15M10 4L8 20M16 4l-2 16",
  hide: "M3 5h18v4H3zM5 9v10h14V9M10 13h4",
  link: "M10 14l4-4M11 7l1.5-1.5a4.2 4.2 0 016 6L17 13M13 17l-1.5 1.5a4.2 4.2 0 01-6-6L7 11",
  lock: "M6 11h12v9H6zM8.5 11V8a3.5 3.5 0 017 0v3",
  menu: "M4 7h16M4 12h16M4 17h16",
  more: "M4.5 12a.5.5 0 101 0 .5.5 0 10-1 0M11.5 12a.5.5 0 101 0 .5.5 0 10-1 0M18.5 12a.5.5 0 101 0 .5.5 0 10-1 0",
  muted: "M9 4.8A6 6 0 0118 10v3M6.2 8.5L6 10v4l-2 3h13M10 20.5h4M3.5 3.5l17 17",
  out: "M10 4H5v16h5M10 12h10M16 8l4 4-4 4",
  people: "M5.5 8a3.5 3.5 0 107 0 3.5 3.5 0 10-7 0M3 20a6 6 0 0112 0M16 4.7a3.5 3.5 0 010 6.6M18 14.8a6 6 0 013 5.2",
  plus: "M12 5v14M5 12h14",
  react: "M3 12a9 9 0 1018 0 9 9 0 10-18 0M8.5 14.5q3.5 3.5 7 0M9 9.5v.5M15 9.5v.5",
  reply: "M4 5h16v11H10l-4 4v-4H4z",
  search: "M4 10.5a6.5 6.5 0 1013 0 6.5 6.5 0 10-13 0M15.5 15.5L20 20",
  send: "M12 19V5M6 11l6-6 6 6",
  warning: "M3 12a9 9 0 1018 0 9 9 0 10-18 0M12 7.5V13M12 16v.5",
};

export type IconName = keyof typeof ICONS;

export function Icon({ name }: { name: IconName }) {
  return <svg className="st-icon" viewBox="0 0 24 24" aria-hidden><path d={ICONS[name]} /></svg>;
}

export function IconButton(
  { icon, label, className = "", ...props }: { icon: IconName; label: string } & ComponentPropsWithoutRef<"button">,
) {
  return (
    <button type="button" className={`st-button st-square ${className}`} aria-label={label} title={label} {...props}>
      <Icon name={icon} />
    </button>
  );
}

/** A button that looks like a link. */
export function TextButton(props: ComponentPropsWithoutRef<"button">) {
  return <button type="button" className="st-button st-quiet" {...props} />;
}
