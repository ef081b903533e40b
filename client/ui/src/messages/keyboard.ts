// A list is one stop for Tab. The arrow keys choose a message, and Tab then reaches its controls.

import type { FocusEvent, KeyboardEvent } from "react";
import { closest, contains, descendants } from "../parts/dom.js";

/** The list needs an element with a tabIndex of -1 on each side, from which the browser goes on. */
export function moveFocus(event: KeyboardEvent<HTMLElement>): void {
  const { currentTarget: frame, key, shiftKey } = event;
  const target = event.target as HTMLElement;
  const row = closest(target, ".st-message");
  if (!row) return;
  if (key === "Tab") {
    const controls = descendants(row).filter((element) => !element.matches(":disabled, a:not([href])"));
    const last = controls.findLast(({ tabIndex, offsetHeight }) => tabIndex >= 0 && offsetHeight > 0) ?? row;
    const exit = shiftKey ? frame.previousElementSibling : frame.nextElementSibling;
    if (target === (shiftKey ? row : last)) (exit as HTMLElement).focus({ preventScroll: true });
  } else if (target === row && (key === "ArrowUp" || key === "ArrowDown")) {
    const rows = [...frame.querySelectorAll<HTMLElement>(".st-message")];
    const next = rows[rows.indexOf(row) + (key === "ArrowUp" ? -1 : 1)];
    if (next) event.preventDefault();
    next?.focus();
  }
}

/** Leads a keyboard that comes from outside to the last message, instead of any link in the list. */
export function enterList({ currentTarget: frame, target, relatedTarget }: FocusEvent<HTMLElement>): void {
  if (!relatedTarget || contains(frame, relatedTarget)) return;
  if (!target.matches(":focus-visible:not(.st-message, input, textarea, select, dialog *)")) return;
  frame.querySelector<HTMLElement>('.st-message[tabindex="0"]')?.focus();
}
