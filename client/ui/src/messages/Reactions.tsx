import { type ReactNode, type RefObject, useState } from "react";
import { isEmoji, textOf } from "../check.js";
import type { ChatMessage } from "../options.js";
import { closable } from "../parts/escape.js";
import { IconButton } from "../parts/Icon.js";
import { useLabels } from "../state/context.js";
import { useAuthors, useNames } from "../state/people.js";
import { EmojiPicker } from "../writing/EmojiPicker.js";
import type { Writer } from "../writing/sending.js";

const FAVORITES = ["👍", "❤️", "😄", "🎉", "👀", "🙏"];
const MAX_KINDS = 30;

interface Props {
  item: ChatMessage;
  writer: Writer;
  mayReact: boolean;
}

function reactionsTo(item: ChatMessage): ChatMessage[] {
  return item.related.filter(({ type, status }) => type === "reaction" && status !== "failed");
}

/** Adds this person's reaction to a message, or takes it back. */
function toggle({ item, writer }: Props, emoji: string) {
  const own = reactionsTo(item).filter((reaction) => reaction.own && textOf(reaction) === emoji);
  if (own.length === 0) writer.send("reaction", { text: emoji }, { about: item.mid });
  // If that fails, the reaction is shown again.
  for (const reaction of own) writer.delete(reaction).catch(() => {});
}

/** A message's reactions. Each person counts once, also if a modified client repeats one. */
export function Reactions(props: Props) {
  const [authorOf, namesOf] = [useAuthors(), useNames()];
  const reactions = reactionsTo(props.item);
  const emojis = [...new Set(reactions.map((reaction) => textOf(reaction) ?? ""))].filter(isEmoji);
  return emojis.slice(0, MAX_KINDS).map((emoji) => {
    const same = [...new Map(reactions.filter((one) => textOf(one) === emoji).map((one) => [one.from, one])).values()];
    return (
      <button
        key={emoji} type="button" className="st-button st-reaction" aria-pressed={same.some(({ own }) => own)}
        disabled={!props.mayReact} title={namesOf(same.map(({ from, info }) => authorOf(from, info)))}
        onClick={() => toggle(props, emoji)}
      >
        {`${emoji} ${same.length}`}
      </button>
    );
  });
}

/** A message's buttons. While the first one is open, emojis take the place of the others. */
export function Toolbar(
  { row, children, ...props }: Props & { row: RefObject<HTMLElement | null>; children: ReactNode },
) {
  const labels = useLabels();
  const [isOpen, setOpen] = useState(false);
  const [anchor, setAnchor] = useState<DOMRect>();

  function close() {
    setOpen(false);
    setAnchor(undefined);
    row.current?.focus({ preventScroll: true });
  }

  function pick(emoji: string) {
    toggle(props, emoji);
    close();
  }

  return (
    <>
      <div className="st-track" aria-live="off">
        <div className="st-actions" {...closable(isOpen ? close : undefined)}>
          {props.mayReact && (
            <IconButton icon="react" label={labels.react} aria-expanded={isOpen} onClick={() => setOpen(!isOpen)} />
          )}
          {!isOpen && children}
          {isOpen && FAVORITES.map((emoji) => (
            <button key={emoji} type="button" className="st-button st-square" onClick={() => pick(emoji)}>
              {emoji}
            </button>
          ))}
          {isOpen && (
            <IconButton
              icon="plus" label={labels.moreEmojis}
              onClick={({ currentTarget }) => setAnchor(currentTarget.getBoundingClientRect())}
            />
          )}
        </div>
      </div>
      {anchor && <EmojiPicker anchor={anchor} returnTo={row} onPick={pick} onClose={close} />}
    </>
  );
}
