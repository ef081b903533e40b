import { type KeyboardEvent, type Ref, useState } from "react";
import { hasKeyboard, IconButton, keyOf } from "./parts.tsx";

interface Props {
  ref: Ref<HTMLTextAreaElement>;
  /** Names the user and the chat. Each has its own draft, which survives a reload. */
  id: string;
  onSend: (text: string) => void;
  /** Set while an answer is on its way. */
  onStop: (() => void) | undefined;
  onEditLast: () => void;
}

export function Composer({ ref, id, onSend, onStop, onEditLast }: Props) {
  const [draft, setDraft] = useState(() => sessionStorage.getItem(`draft ${id}`) ?? "");

  function change(text: string) {
    setDraft(text);
    if (text) sessionStorage.setItem(`draft ${id}`, text);
    else sessionStorage.removeItem(`draft ${id}`);
  }

  function send() {
    if (onStop || !draft.trim()) return;
    onSend(draft.trim());
    change("");
  }

  function onKeyDown(event: KeyboardEvent) {
    const key = keyOf(event);
    if (key === "Escape") onStop?.();
    else if (key === "Enter") send();
    else if (key === "ArrowUp" && !draft && !onStop) onEditLast();
    else return;
    event.preventDefault();
  }

  return (
    <form className="composer">
      <textarea
        ref={ref} aria-label="Message" placeholder="Ask anything" rows={1} dir="auto" enterKeyHint="send"
        autoFocus={hasKeyboard()} value={draft} onChange={(event) => change(event.target.value)} onKeyDown={onKeyDown}
      />
      {onStop
        ? <IconButton className="primary" icon="stop" label="Stop" onClick={onStop} />
        : <IconButton className="primary" icon="send" label="Send" onClick={send} />}
    </form>
  );
}
