// Counts the reactions to a message. All limits favor the earlier ones, so none is ever pushed out.

import { isEmoji, textOf, usualEmoji } from "../check.js";
import type { ChatMessage } from "../options.js";

const MAX_COUNTED = 1_000;
const MAX_KINDS = 30;
/** How many of the kinds one member can begin, so that there is room for those of others. */
const MAX_BEGUN = 20;

export const isReaction = ({ type, status }: ChatMessage): boolean => type === "reaction" && status !== "failed";
export const emojiOf = (reaction: ChatMessage): string => usualEmoji(textOf(reaction) ?? "");

/**
 * Returns the reactions by emoji, each member's once, also if a modified client repeats one. Own ones are
 * beyond the limits, so that they can be taken back.
 */
export function tally(related: readonly ChatMessage[]): [emoji: string, reactions: ChatMessage[]][] {
  const kinds = new Map<string, Map<string | undefined, ChatMessage>>();
  const begun = new Map<string | undefined, number>();
  let counted = 0;
  for (const reaction of related.filter(isReaction)) {
    const { from, own } = reaction;
    const emoji = emojiOf(reaction);
    if (counted >= MAX_COUNTED && !own) continue;
    let byMember = kinds.get(emoji);
    if (!byMember) {
      const count = begun.get(from) ?? 0;
      const hasRoom = own || (kinds.size < MAX_KINDS && count < MAX_BEGUN);
      if (!hasRoom || !isEmoji(emoji)) continue;
      begun.set(from, count + 1);
      byMember = new Map();
      kinds.set(emoji, byMember);
    }
    if (byMember.has(from)) continue;
    byMember.set(from, reaction);
    counted += 1;
  }
  return [...kinds].map(([emoji, byMember]) => [emoji, [...byMember.values()]]);
}
