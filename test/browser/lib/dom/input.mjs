// The events of a mouse and a keyboard, and what a browser does by default after them.

import { setTimeout } from 'node:timers/promises';

const FOCUSABLE = 'button, input, textarea, a[href], [tabindex]';
const KEYS = /^(.|Enter|Escape|ArrowUp|ArrowDown)$/u;

/** Dispatches an event that bubbles, and reports whether no listener has prevented its default. */
export function dispatch(element, kind, type, fields) {
  const EventClass = element.ownerDocument.defaultView[kind];
  return element.dispatchEvent(new EventClass(type, { bubbles: true, cancelable: true, composed: true, ...fields }));
}

export function hover(element) {
  element.ownerDocument.hoveredElement = element;
  dispatch(element, 'PointerEvent', 'pointermove', { pointerType: 'mouse' });
}

export function click(element) {
  hover(element);
  dispatch(element, 'PointerEvent', 'pointerdown', { pointerType: 'mouse' });
  if (dispatch(element, 'MouseEvent', 'mousedown', { detail: 1 })) element.closest(FOCUSABLE)?.focus();
  dispatch(element, 'PointerEvent', 'pointerup', { pointerType: 'mouse' });
  dispatch(element, 'MouseEvent', 'mouseup', { detail: 1 });
  dispatch(element, 'MouseEvent', 'click', { detail: 1 });
}

/** Replaces the selection of a field, as typing does. */
export function insertText(field, text) {
  const { value, selectionStart: start, selectionEnd: end } = field;
  // React ignores an "input" event after a change through the setter that it has put on the element.
  Reflect.set(Object.getPrototypeOf(field), 'value', value.slice(0, start) + text + value.slice(end), field);
  field.setSelectionRange(start + text.length, start + text.length);
  dispatch(field, 'InputEvent', 'input', { inputType: 'insertText', data: text });
}

function runDefaultAction(element, key) {
  const dialog = [...element.ownerDocument.querySelectorAll('dialog[open]')].at(-1);
  if (key === 'Escape' && dialog && dispatch(dialog, 'Event', 'cancel', { bubbles: false })) dialog.close();
  if (key === 'Enter' && element.matches('textarea')) insertText(element, '\n');
  if (key === 'Enter' && element.matches('input')) element.form?.requestSubmit();
  if (key === 'Enter' && element.matches('button, a[href]')) dispatch(element, 'MouseEvent', 'click');
  if ([...key].length === 1 && element.matches('input, textarea')) insertText(element, key);
}

/** Presses a key in the element that has the focus, and lets the page react to it. */
export async function press(document, key) {
  if (!KEYS.test(key)) throw new Error(`the key must be a character, Enter, Escape, ArrowUp or ArrowDown, not "${key}"`);
  const element = document.activeElement;
  if (dispatch(element, 'KeyboardEvent', 'keydown', { key })) runDefaultAction(element, key);
  await setTimeout();
  dispatch(document.activeElement, 'KeyboardEvent', 'keyup', { key });
  await setTimeout();
}

export async function type(document, text) {
  for (const character of text) await press(document, character === '\n' ? 'Enter' : character);
}
