import { useEffect, useRef, useState } from "react";
import { type Content, filesOf, MAX_TEXT, mentionsOf, textOf } from "../check.js";
import type { ChatMessage } from "../options.js";
import { closable } from "../parts/escape.js";
import { useOptions } from "../state/context.js";
import type { Options } from "../state/guard.js";
import { contentOf } from "./drafts.js";
import { Field } from "./Field.js";
import { Uploads } from "./Uploads.js";

interface Props {
  channel: string;
  message: ChatMessage;
  /** What to begin with instead, after a failed edit. */
  unsaved: Content | undefined;
  onSave: (content: Content) => void;
  onEnd: () => void;
}

/** Returns the words for a text that is too long, or else false. */
export function tooLong({ length }: string, { labels, locale = "en" }: Options): string | false {
  return length > MAX_TEXT && labels.tooLong(length.toLocaleString(locale), MAX_TEXT.toLocaleString(locale));
}

/** Changes a message's text, and removes its files. */
export function Editor({ channel, message, unsaved, onSave, onEnd }: Props) {
  const options = useOptions();
  const { labels, mentionable = [] } = options;
  const field = useRef<HTMLTextAreaElement>(null);
  const start = unsaved ? { payload: unsaved } : message;
  const [text, setText] = useState(textOf(start) ?? "");
  const [files, setFiles] = useState(filesOf(start));
  const [people, setPeople] = useState(mentionsOf(start));
  useEffect(() => {
    field.current?.focus();
    field.current?.setSelectionRange(text.length, text.length);
  }, []);

  const problem = !text.trim() && files.length === 0 ? labels.emptyMessage : tooLong(text.trim(), options);

  function save() {
    if (problem) return;
    onEnd();
    const changed = contentOf(text, files, [...people, ...mentionable]);
    if (!message.mid || changed.text !== textOf(message) || files.length !== filesOf(message).length) onSave(changed);
  }

  return (
    <div className="st-editor" {...closable(onEnd)}>
      <div className="st-box">
        <Uploads
          channel={channel} uploads={files.map((done, key) => ({ key, name: done.name, done }))}
          onRemove={({ done }) => setFiles(files.filter((file) => file !== done))}
        />
        <Field
          field={field} channel={channel} aria-label={labels.editMessage} value={text}
          onEnter={save}
          onChange={(value, mentioned) => {
            setText(value);
            setPeople([...mentioned, ...people]);
          }}
        />
      </div>
      <button type="button" className="st-button st-primary" onClick={save}>{labels.save}</button>
      <button type="button" className="st-button st-secondary" onClick={onEnd}>{labels.cancel}</button>
      {problem && <div className="st-error" role="alert">{problem}</div>}
    </div>
  );
}
