import { type ComponentPropsWithoutRef, type KeyboardEvent, type RefObject, useId, useState } from "react";
import { flushSync } from "react-dom";
import type { Person, Place } from "../options.js";
import { Portrait } from "../parts/Avatar.js";
import { useLabels, useLayout } from "../state/context.js";
import { useDistinct } from "../state/people.js";
import { LETTER } from "../text/inline.js";
import { hasMouse, hasScreenKeyboard, isComposing } from "./keys.js";
import { useSuggestions } from "./suggestions.js";

interface Props extends Omit<ComponentPropsWithoutRef<"textarea">, "onChange"> {
  field: RefObject<HTMLTextAreaElement | null>;
  place: Place;
  value: string;
  /** Also gets the person whose name was completed, if any, and where the change ends. */
  onChange: (value: string, mentioned: Person[], caret?: number) => void;
  onEnter: () => void;
}

/** The field for a message's text. It completes names. Shift+Enter starts a new line. */
export function Field({ field, place, value, onChange, onEnter, onKeyDown, ...props }: Props) {
  const [id, labels] = [useId(), useLabels()];
  const [caret, setCaret] = useState<number>();
  const [chosen, setChosen] = useState(0);
  const [dismissed, setDismissed] = useState<string>();
  /** The text up to the end of the last completed name. */
  const [finished, setFinished] = useState("");
  // Otherwise, Back or a reload lets the browser fill in an earlier text, even that of the previous member. It must
  // not stay off on a phone, whose keyboard would suggest no words.
  const [autoComplete, setAutoComplete] = useState<"off" | undefined>("off");

  const isSuggesting = caret !== undefined && value !== dismissed;
  const written = value.slice(0, caret);
  const unfinished = written.startsWith(finished) ? written.slice(finished.length) : written;
  const typed = isSuggesting ? /(?<!\w)@(?! )([^@\n]{0,40})$/.exec(unfinished)?.[1] : undefined;
  const suggestions = useSuggestions(place, typed);
  const distinct = useDistinct()(suggestions);
  const index = chosen % suggestions.length;
  const active = suggestions[index];

  // In a page from the server, people can type before the script has loaded.
  useLayout(() => {
    if (!value && field.current?.value) onChange(field.current.value, []);
  }, []);

  useFittingHeight(field, value);

  // Only React's `onSelect` also reports a caret that moves without selecting.
  const noteCaret = () => setCaret(field.current?.selectionStart);

  function complete(person: Person) {
    const before = `${value.slice(0, (caret ?? 0) - (typed?.length ?? 0))}${person.name} `;
    const completed = before + value.slice(caret);
    flushSync(() => onChange(completed, [person], before.length));
    field.current?.setSelectionRange(before.length, before.length);
    setDismissed(completed);
    setFinished(before);
  }

  /** Returns the only person whose whole name was typed, if a change ends it with a space or the like. */
  function spelledOut({ value: next, selectionStart }: HTMLTextAreaElement): Person[] {
    const end = written.length;
    const isEnd = selectionStart === end + 1 && next.startsWith(written) && !LETTER.test(next.charAt(end));
    const named = suggestions.filter(({ name }) => isEnd && name.toLowerCase() === typed?.toLowerCase());
    return named.length === 1 ? named : [];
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
        autoComplete={autoComplete} onFocus={() => hasMouse() || setAutoComplete(undefined)}
        onSelect={noteCaret} onKeyUp={noteCaret} onClick={noteCaret}
        onChange={({ target }) => {
          onChange(target.value, spelledOut(target), target.selectionStart);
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
