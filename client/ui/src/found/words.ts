// Finds the words of a query in a text, as gateways do: see gateway/base/words.

/** The start and the end of a part of a text. */
export type Range = [start: number, end: number];

/** A gateway takes a query's last word for a beginning if it has this many characters. */
const MIN_PREFIX = 3;
/** A character with those that combine with it: marks, Korean vowels and finals, and narrow Japanese voicing. */
const LETTER = /.[\p{M}\u1160-\u11ff\uff9e\uff9f]{0,30}/gsu;
/** Includes the optional vowels of Hebrew and Arabic, and invisible characters in words. */
const ACCENT = /(?=[\u0300-\u036f\u0591-\u06ed])\p{Mn}|[\u00ad\u0640\p{VS}]/gu;
const STROKED: Readonly<Record<string, string>> = { ø: "o", ł: "l", đ: "d", æ: "ae", œ: "oe" };
const UNSPACED = /[ー\p{sc=Han}\p{sc=Hira}\p{sc=Kana}\p{sc=Hang}\p{sc=Thai}\p{sc=Laoo}\p{sc=Khmr}\p{sc=Mymr}]/u.source;
/** A run of characters in a script without spaces, or else a word. */
const WORD = new RegExp(`((?:(?=${UNSPACED})[\\p{L}\\p{N}\\p{M}])+)|(?:(?!${UNSPACED})[\\p{L}\\p{N}\\p{M}])+`, "gu");

/** Removes the case and the accents of one letter. The way through upper case turns "ß" into "ss". */
function fold(letter: string): string {
  if (letter.length === 1 && letter < "\x80") return letter.toLowerCase();
  return letter.replace(/[\p{So}\p{Me}]/gu, " ").normalize("NFKD").toLowerCase().toUpperCase().toLowerCase()
    .replace(ACCENT, "").replace(/[øłđæœ]/, (stroked) => STROKED[stroked] ?? stroked).normalize();
}

/** Returns a text's folded words, and a function that tells from where in the text a part of them comes. */
function split(text: string) {
  let folded = "";
  const origins: Range[] = [];
  for (const { 0: letter, index } of text.matchAll(LETTER)) {
    folded += fold(letter);
    while (origins.length < folded.length) origins.push([index, index + letter.length]);
  }
  const words = [...folded.matchAll(WORD)].map(({ 0: word, 1: run, index }) => ({ word, isRun: Boolean(run), index }));
  const originOf = (start: number, length: number): Range => (
    [origins[start]?.[0] ?? 0, origins[start + length - 1]?.[1] ?? 0]);
  return { words, originOf };
}

/** Returns where each word of a query is in a text. In a title, each may be a beginning of any length. */
export function matchesIn(text: string, query: string, { isTitle = false } = {}): Range[][] {
  const { words, originOf } = split(text);
  return split(query).words.map(({ word: wanted, isRun }, i, all) => {
    const isPrefix = isTitle || (i === all.length - 1 && Array.from(wanted).length >= MIN_PREFIX);
    return words.flatMap(({ word, index }) => {
      if (isRun) return [...word.matchAll(RegExp(wanted, "g"))].map((at) => originOf(index + at.index, wanted.length));
      return word === wanted || (isPrefix && word.startsWith(wanted)) ? [originOf(index, wanted.length)] : [];
    });
  });
}

export const hasAll = (matches: readonly Range[][]) => matches.length > 0 && matches.every(({ length }) => length > 0);

/** Cuts a text into parts, of which every second is a match. Matches that overlap or touch become one. */
export function partsOf(text: string, matches: readonly Range[][]): string[] {
  const cuts = [0];
  for (const [start, end] of matches.flat().sort(([a], [b]) => a - b)) {
    const last = cuts.at(-1) ?? 0;
    if (cuts.length > 1 && start <= last) cuts[cuts.length - 1] = Math.max(last, end);
    else cuts.push(start, end);
  }
  return cuts.map((cut, i) => text.slice(cut, cuts[i + 1]));
}

/** How many letters an excerpt has before its first match, and in all. */
const [LEAD, LENGTH] = [24, 240];

/** Shortens the parts of a text to the surroundings of the first match. */
export function excerptOf([first = "", ...rest]: readonly string[]): string[] {
  const lettersOf = (part: string) => part.match(LETTER) ?? [];
  const before = lettersOf(first);
  const isFar = rest.length > 0 && before.length > 1.5 * LEAD;
  const lead = isFar ? `…${before.slice(-LEAD).join("").replace(/^\S{0,12}\s+/, "")}` : first;
  const parts: string[] = [];
  let left = LENGTH;
  for (const part of [lead, ...rest]) {
    const letters = lettersOf(part);
    if (letters.length > left) return [...parts, `${letters.slice(0, left).join("")}…`];
    parts.push(part);
    left -= letters.length;
  }
  return parts;
}
