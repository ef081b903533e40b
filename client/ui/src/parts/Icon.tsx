import type { ComponentPropsWithoutRef } from "react";
import { ICONS } from "./icons.js";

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
