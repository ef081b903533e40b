import type { Item } from "@starling/client/messages";
import type { UsedMessages } from "@starling/client/react";
import { me, useDirectory } from "./directory";
import { type Chat, EMOJIS, textOf } from "./events";

const reactionsOf = (item: Item, emoji: string) =>
  item.related.filter((event) => event.type === "reaction" && event.status !== "failed" && textOf(event) === emoji);

/** Adds this person's reaction to a message, or takes it back. */
export function toggleReaction(list: UsedMessages<Chat>, item: Item, emoji: string) {
  const own = reactionsOf(item, emoji).filter((reaction) => reaction.own);
  if (own.length === 0) list.send("reaction", { text: emoji }, { about: item.mid });
  // If that fails, the reaction is shown again.
  for (const reaction of own) list.delete(reaction).catch(() => {});
}

/** A message's reactions. Each person counts once, also if a modified client repeats one. */
export function Reactions({ item, list }: { item: Item; list: UsedMessages<Chat> }) {
  const { person } = useDirectory();
  return EMOJIS.map((emoji) => {
    const infos = new Map(reactionsOf(item, emoji).map(({ from, info }) => [from, info]));
    return infos.size > 0 && (
      <button
        key={emoji} className="reaction" aria-pressed={infos.has(me?.id)}
        title={[...infos].map(([id, info]) => person(id, info).name).join(", ")}
        onClick={() => toggleReaction(list, item, emoji)}
      >
        {emoji} {infos.size}
      </button>
    );
  });
}
