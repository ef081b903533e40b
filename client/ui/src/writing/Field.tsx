import {
  type ComponentPropsWithoutRef, type FocusEvent, type KeyboardEvent, type RefObject, useId, useRef, useState,
} from "react";
import type { Person, Place } from "../options.js";
import { Portrait } from "../parts/Avatar.js";
import { useLabels, useLayout } from "../state/context.js";
import { useDistinct } from "../state/people.js";
import { nameBefore } from "../text/mentions.js";
import { keyOf, spellingOf } from "../text/names.js";
import { hasMouse, hasScreenKeyboard, isComposing } from "./keys.js";
import { useSuggestions } from "./suggestions.js";

interface Props extends Omit<ComponentPropsWithoutRef<"textarea">, "onChange"> {
  field: RefObject<HTMLTextAreaElement | null>;
  place: Place;
  value: string;
  /** Also gets the person whose name was completed, if any, and where the change ends. */
  onChange: (value: string, mentioned: Person[], caret?: number) => void;
  onEnter: () => void;
  /** Whether it completes names. Default: true. */
  suggests?: boolean;
}

/** The field for a message's text. It completes names. Shift+Enter starts a new line. */
export function Field({ field, place, value, onChange, onEnter, onKeyDown, suggests = true, ...props }: Props) {
  const [id, labels] = [useId(), useLabels()];
  const [caret, setCaret] = useState<number>();
  const [chosen, setChosen] = useState(0);
  const [dismissed, setDismissed] = useState<string>();
  /** The text up to the end of the last completed name. */
  const [finished, setFinished] = useState("");
  // Otherwise, Back or a reload lets the browser fill in an earlier text, even that of the previous member. It must
  // not stay off on a phone, whose keyboard would suggest no words.
  const [autoComplete, setAutoComplete] = useState<"off" | undefined>("off");

  const completing = useRef<Person>(undefined);
  const hadFocus = useRef(false);

  const name = suggests && caret !== undefined && value !== dismissed ? nameBefore(value, caret) : undefined;
  /** Where its "@" is. */
  const start = (caret ?? 0) - (name?.length ?? 0) - 1;
  const isFinished = start < finished.length && value.slice(0, caret).startsWith(finished);
  const typed = isFinished ? undefined : name;
  const suggestions = useSuggestions(place, typed);
  const distinct = useDistinct()(suggestions);
  const index = chosen % suggestions.length;
  const active = suggestions[index];

  useFittingHeight(field, value);

  // Only React's `onSelect` also reports a caret that moves without selecting.
  const noteCaret = () => setCaret(field.current?.selectionStart);

  function complete(person: Person) {
    if (!field.current) return;
    const mention = `@${spellingOf(person)} `;
    field.current.setSelectionRange(start, caret ?? start);
    completing.current = person;
    typeInto(field.current, mention);
    completing.current = undefined;
    setDismissed(field.current.value);
    setFinished(value.slice(0, start) + mention);
  }

  /**
   * Returns the only suggested person whose whole name a change has just spelled out, or has added a sign to. Whether
   * the name goes on, as "Ann" does in "Ann Meyer", is decided when the message is sent.
   */
  function spelledOut({ value: next, selectionStart }: HTMLTextAreaElement): Person[] {
    if (typed === undefined || !next.startsWith(value.slice(0, start + 1))) return [];
    const written = next.slice(start + 1, selectionStart);
    const [whole = [], before = []] = [written, written.slice(0, -1)]
      .map((text) => suggestions.filter((person) => keyOf(person) === keyOf({ name: text })));
    const named = whole.length > 0 ? whole : before;
    return named.length === 1 ? named : [];
  }

  /** Browsers put the caret before a text that the field had from the start. A click then moves it again. */
  function onFocus({ currentTarget: element }: FocusEvent<HTMLTextAreaElement>) {
    if (!hadFocus.current && element.selectionEnd === 0) element.setSelectionRange(value.length, value.length);
    hadFocus.current = true;
    if (!hasMouse()) setAutoComplete(undefined);
  }

  /** Returns what a key does here, if anything. */
  function actionOf({ key, shiftKey }: KeyboardEvent): (() => void) | undefined {
    if (shiftKey) return undefined;
    if (!active) return key === "Enter" && !hasScreenKeyboard() ? onEnter : undefined;
    return {
      Enter: () => complete(active),
      Tab: () => complete(active),
      Escape: () => setDismissed(value),
      ArrowDown: () => setChosen(chosen + 1),
      ArrowUp: () => setChosen(chosen + suggestions.length - 1),
    }[key];
  }

  function handleKey(event: KeyboardEvent<HTMLTextAreaElement>) {
    if (isComposing(event)) return;
    const action = actionOf(event);
    if (!action) return onKeyDown?.(event);
    event.preventDefault();
    event.stopPropagation(); // Escape would also close the thread.
    action();
  }

  return (
    <>
      <textarea
        ref={field} className="st-field" part="input" rows={1} dir={value ? "auto" : undefined} value={value}
        aria-autocomplete="list" aria-controls={active && id} aria-activedescendant={active && `${id}${index}`}
        data-escape={active && ""} {...props} onKeyDown={handleKey} onBlur={() => setCaret(undefined)}
        autoComplete={autoComplete} onFocus={onFocus}
        onSelect={noteCaret} onKeyUp={noteCaret} onClick={noteCaret}
        onChange={({ target }) => {
          onChange(target.value, completing.current ? [completing.current] : spelledOut(target), target.selectionStart);
          setCaret(target.selectionStart);
          setChosen(0);
          if (!target.value.startsWith(finished)) setFinished("");
        }}
      />
      {active && (
        <div
          ref={keepInWindow} id={id} className="st-suggestions" role="listbox" aria-label={labels.people}
          onMouseDown={(event) => event.preventDefault()} // The field keeps the focus.
        >
          {suggestions.map((person, i) => (
            <div
              key={person.id} id={`${id}${i}`} className="st-option" role="option" aria-selected={i === index}
              onClick={() => complete(person)}
            >
              <Portrait person={person} /><bdi className="st-cut" translate="no">{distinct[i]?.name}</bdi>
            </div>
          ))}
        </div>
      )}
    </>
  );
}

/** Replaces the selection as typing does. Only `execCommand` lets the user undo that. */
export function typeInto(field: HTMLTextAreaElement, text: string): void {
  field.focus();
  if (document.execCommand?.("insertText", false, text)) return;
  field.setRangeText(text, field.selectionStart, field.selectionEnd, "end");
  field.dispatchEvent(new Event("input", { bubbles: true }));
}

/** Stands in for `field-sizing`, which older browsers lack. */
function useFittingHeight(field: Props["field"], value: string): void {
  useLayout(() => {
    const element = field.current;
    if (!element || CSS.supports("field-sizing", "content")) return undefined;
    let width = 0;
    const fit = () => {
      element.style.height = "auto";
      width = element.offsetWidth;
      if (element.value && width) element.style.height = `${element.scrollHeight}px`;
    };
    fit();
    // The field may be hidden now, or get another width. An observer must not resize what it watches at once.
    const observer = new ResizeObserver(() => element.offsetWidth !== width && setTimeout(fit));
    observer.observe(element);
    return () => observer.disconnect();
  }, [field, value]);
}

function keepInWindow(list: HTMLElement | null): void {
  if (list && list.getBoundingClientRect().top < 0) list.dataset.below = "";
}
