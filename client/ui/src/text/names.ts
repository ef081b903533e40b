// Compares the names of people with what is typed after "@".

import { foldText } from "../found/words.js";

/** Joins letters and their accents. It spares the variants of Chinese characters, which many names have. */
export const composed = (text: string) =>
  text.replace(/[^\uf900-\ufaff\u{2f800}-\u{2fa1f}]+/gu, (part) => part.normalize());

/** Returns a name as it stands in a message. */
export const spellingOf = ({ name }: { name: string }) => composed(name.replace(/[\p{Cc}\u2028\u2029]+/gu, " ")).trim();

/** It is the same for the spellings of a name that count as a mention. */
export const keyOf = (person: { name: string }) => spellingOf(person).toLowerCase();

const toHiragana = (kana: string) => String.fromCharCode(kana.charCodeAt(0) - 0x60);
/** Korean stays in its letters, so that half a syllable matches. */
const plain = (text: string) =>
  foldText(text)
    .replace(/\s+/g, " ")
    .replace(/[ァ-ヶ]/g, toHiragana)
    .normalize("NFD");

/** Reports whether a word of a name begins with a text. In scripts without spaces, it can begin anywhere. */
function hasWord(name: string, start: string): boolean {
  const befores = name.split(start).slice(0, -1);
  return name.startsWith(start) || befores.some((before) => before !== "" && !/\p{Cased}$/u.test(before));
}

/**
 * Returns the people to suggest for what follows an "@", whatever its case and accents. Somebody whose whole name that
 * is comes first, so that Enter after "@Ann" does not choose Ann Meyer.
 */
export function peopleNamed<P extends { name: string }>(typed: string, people: readonly P[]): P[] {
  const start = plain(typed);
  const named = people.map((person) => ({ person, name: plain(spellingOf(person)) }));
  const found = named.filter(({ name }) => hasWord(name, start) || hasWord(name.replace(/['.-]/g, ""), start));
  const exact = found.length > 0 ? named.filter(({ name }) => name === start.trimEnd()) : [];
  return [...new Set([...exact, ...found])].map(({ person }) => person);
}
