import { type HTMLAttributes, type MouseEvent, useContext } from "react";
import type { Place } from "../options.js";
import { NavigateContext, useOptions } from "../state/context.js";

/** Leads to a place: as a link if the app has addresses, and otherwise as a button. */
export function PlaceLink({ to, ...props }: { to: Place } & HTMLAttributes<HTMLElement>) {
  const navigate = useContext(NavigateContext);
  const href = useOptions().linkTo?.(to);

  function follow(event: MouseEvent) {
    const opensTab = href && (event.metaKey || event.ctrlKey || event.shiftKey);
    if (!navigate || opensTab) return;
    event.preventDefault();
    navigate(to);
  }

  return href ? <a href={href} onClick={follow} {...props} /> : <button type="button" onClick={follow} {...props} />;
}
