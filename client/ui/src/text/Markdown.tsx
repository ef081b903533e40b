import { useMemo } from "react";
import type { Mention } from "../check.js";
import { useMe } from "../state/session.js";
import { hasShortcodes, useEmojis, withEmojis } from "./emojis.js";
import { splitMentions } from "./mentions.js";
import { renderMarkdown } from "./render.js";
import { plainOf } from "./syntax.js";

const PREVIEW_LENGTH = 300;

/** Shows Markdown that anybody may have written. */
export function Markdown({ text, mentions = [] }: { text: string; mentions?: readonly Mention[] }) {
  const me = useMe();
  const { emojis } = useEmojis(hasShortcodes(text));
  const words = (part: string) => splitMentions(withEmojis(part, emojis), mentions).map((one, i) => (
    one.person ? <bdi key={i} className="st-mention" data-me={one.person.id === me}>{one.text}</bdi> : one.text));
  return useMemo(() => renderMarkdown(text, words), [text, emojis, me, JSON.stringify(mentions)]);
}

/** Shows the first words of Markdown, without its marks. */
export function Preview({ text }: { text: string }) {
  const plain = useMemo(() => plainOf(text.slice(0, PREVIEW_LENGTH)), [text]);
  return withEmojis(plain, useEmojis(hasShortcodes(plain)).emojis);
}
