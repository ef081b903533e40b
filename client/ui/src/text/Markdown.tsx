import { useMemo } from "react";
import { fieldsOf, type Mention } from "../check.js";
import { useMe } from "../state/current.js";
import { parse, wordsOf } from "./blocks.js";
import { hasShortcodes, useEmojis } from "./emojis.js";
import { finderOf } from "./mentions.js";
import { renderBlocks } from "./render.js";

const PREVIEW_LENGTH = 300;

/** Apps pass fields of payloads, which can be any JSON. */
const stringOf = (text: unknown) => (typeof text === "string" ? text : "");
/** No script puts more than 30 accents on a letter, and the time to draw them grows with their square. */
export const drawable = (text: string) => text.replace(/([\p{M}\p{Cf}]{30})[\p{M}\p{Cf}]+/gu, "$1");
const isNamed = (person: unknown) => typeof fieldsOf(person).name === "string";

const useEmojisOf = (text: string) => useEmojis(useMemo(() => hasShortcodes(text), [text])).emojis?.byName;

/** Shows Markdown that anybody may have written. */
export function Markdown({ text, mentions }: { text: string; mentions?: readonly Mention[] }) {
  const source = stringOf(text);
  const [me, emojis] = [useMe(), useEmojisOf(source)];
  return useMemo(() => {
    const personAt = Array.isArray(mentions) ? finderOf<Mention>(mentions.filter(isNamed)) : undefined;
    return renderBlocks(parse(drawable(source), { personAt, emojis }), me);
  }, [source, mentions, emojis, me]);
}

/** Shows the first words of Markdown, without its marks. */
export function Preview({ text }: { text: string }) {
  const start = stringOf(text).slice(0, PREVIEW_LENGTH);
  const emojis = useEmojisOf(start);
  const words = useMemo(() => wordsOf(drawable(start), emojis), [start, emojis]);
  return <span key={words}>{words}</span>;
}
