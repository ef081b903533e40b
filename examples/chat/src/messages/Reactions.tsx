import { type KeyboardEvent, type ReactNode, type RefObject, useState } from "react";
import { isEmoji, textOf } from "../../shared/events";
import { IconButton } from "../parts";
import { me, useDirectory } from "../state/directory";
import { EmojiPicker } from "../writing/EmojiPicker";
import type { ChatItem, ListActions } from "./lists";

const FAVORITES = ["👍", "❤️", "😄", "🎉", "👀", "🙏"];

interface Props {
  item: ChatItem;
  list: ListActions;
}

function reactionsTo(item: ChatItem) {
  return item.related.filter(({ type, status }) => type === "reaction" && status !== "failed");
}

/** Adds this person's reaction to a message, or takes it back. */
function toggle({ item, list }: Props, emoji: string) {
  const own = reactionsTo(item).filter((reaction) => reaction.own && textOf(reaction) === emoji);
  if (own.length === 0) list.send("reaction", { text: emoji }, { about: item.mid });
  // If that fails, the reaction is shown again.
  for (const reaction of own) list.delete(reaction).catch(() => {});
}

/** A message's reactions. Each person counts once, also if a modified client repeats one. */
export function Reactions(props: Props) {
  const { person } = useDirectory();
  const reactions = reactionsTo(props.item);
  const emojis = new Set(reactions.map((reaction) => textOf(reaction) ?? "").filter(isEmoji));
  return [...emojis].map((emoji) => {
    const infos = new Map(reactions.filter((one) => textOf(one) === emoji).map(({ from, info }) => [from, info]));
    return (
      <button
        key={emoji} className="reaction" aria-pressed={infos.has(me?.id)} onClick={() => toggle(props, emoji)}
        title={[...infos].map(([id, info]) => person(id, info).name).join(", ")}
      >
        {emoji} {infos.size}
      </button>
    );
  });
}

/** A message's buttons. While the first one is open, emojis take the place of the others. */
export function ReactionMenu(
  { row, children, ...props }: Props & { row: RefObject<HTMLElement | null>; children: ReactNode },
) {
  const [isOpen, setOpen] = useState(false);
  const [anchor, setAnchor] = useState<DOMRect>();

  function close() {
    setOpen(false);
    setAnchor(undefined);
    row.current?.focus();
  }

  function pick(emoji: string) {
    toggle(props, emoji);
    close();
  }

  function onKeyDown(event: KeyboardEvent) {
    if (!isOpen || event.key !== "Escape") return;
    event.stopPropagation(); // Escape would also close the thread.
    close();
  }

  return (
    <>
      <div className="actions" onKeyDown={onKeyDown}>
        <IconButton icon="react" label="React" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)} />
        {!isOpen && children}
        {isOpen && FAVORITES.map((emoji) => <button key={emoji} onClick={() => pick(emoji)}>{emoji}</button>)}
        {isOpen && (
          <IconButton
            icon="plus" label="More emojis"
            onClick={({ currentTarget }) => setAnchor(currentTarget.getBoundingClientRect())}
          />
        )}
      </div>
      {anchor && <EmojiPicker anchor={anchor} returnTo={row} onPick={pick} onClose={close} />}
    </>
  );
}
