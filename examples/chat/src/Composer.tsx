import { type UsedMessages, useTyping } from "@starling/client/react";
import { type KeyboardEvent, type SyntheticEvent, useEffect, useState } from "react";
import { me, useDirectory } from "./directory";
import { type Chat, MAX_TEXT } from "./events";
import { isComposing } from "./keys";
import { IconButton, Names } from "./parts";

interface Props {
  channel: string;
  thread?: string;
  label: string;
  placeholder: string;
  list: UsedMessages<Chat>;
}

/** The form to write a message. In a room, it shows who else is typing. */
export function Composer({ channel, thread, label, placeholder, list }: Props) {
  const typing = useTyping(thread ? null : channel);
  const { person } = useDirectory(typing.members);
  const others = typing.members.filter((id) => id !== me?.id).map((id) => person(id));
  // The draft stays while the user is in another room, and after a reload.
  const name = `draft ${thread ?? channel}`;
  const [draft, setDraft] = useState(() => sessionStorage.getItem(name) ?? "");
  useEffect(() => sessionStorage.setItem(name, draft), [name, draft]);

  function onKeyDown(event: KeyboardEvent<HTMLTextAreaElement>) {
    if (event.key !== "Enter" || event.shiftKey || isComposing(event)) return;
    event.preventDefault();
    event.currentTarget.form?.requestSubmit();
  }

  function send(event: SyntheticEvent) {
    event.preventDefault();
    if (draft.trim()) list.send("message", { text: draft.trim() });
    setDraft("");
  }

  return (
    <form className="composer" onSubmit={send}>
      <p className="typing" aria-live="polite">
        {others.length > 0 && <><Names people={others} /> {others.length > 1 ? "are" : "is"} typing</>}
      </p>
      <textarea
        rows={1} dir="auto" placeholder={placeholder} aria-label={label} maxLength={MAX_TEXT} autoFocus
        value={draft} onChange={({ target }) => setDraft(target.value)} onInput={() => typing.start()}
        onKeyDown={onKeyDown}
      />
      <IconButton type="submit" className="primary" icon="send" label="Send" />
    </form>
  );
}
