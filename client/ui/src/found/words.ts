// Finds the words of a query in a text, as gateways do. gateway/words explains the rules, and has the test cases.

/** The start and the end of a part of a text. */
export type Range = [start: number, end: number];

/** A character with those that combine with it: marks, Korean vowels and finals, and narrow Japanese voicing. */
const LETTER = /.[\p{M}\u1160-\u11ff\uff9e\uff9f]{0,30}/gsu;
const [HEX, PERCENT] = [/[\da-fA-F]/.source, "%(?:25)*"];
const NEXT = `(?:${PERCENT}[89abAB]${HEX})`;
/** The code of one character in an address, which may have been encoded again. */
const ESCAPE = `${PERCENT}(?:[0-7]${HEX}|[cdCD]${HEX}${NEXT}|[eE]${HEX}${NEXT}{2}|[fF][0-4]${NEXT}{3})`;
const ESCAPE_OR_LETTER = new RegExp(`${ESCAPE}|${LETTER.source}`, "gsu");
/** Includes the optional vowels of Hebrew and Arabic, and invisible characters in words. */
const ACCENT = /(?=[\u0300-\u036f\u0591-\u06ed])\p{Mn}|[\u0640\p{Cf}\p{VS}]/gu;
/** Each is followed by its usual form. */
const PAIRS = "øołlđd" + "ٱاةهىيیيکك" + "ךכםמןנףפץצ" + "‐-־-–-’'‘'ʼ'ʻ'׳'״'♯#";
const UNSPACED = /[ー\p{sc=Han}\p{sc=Hira}\p{sc=Kana}\p{sc=Hang}\p{sc=Thai}\p{sc=Laoo}\p{sc=Khmr}\p{sc=Mymr}]/u.source;
/** A run of characters in a script without spaces, or else letters and digits. */
const PART = new RegExp(`((?:(?=${UNSPACED})[\\p{L}\\p{N}\\p{M}])+)|(?:(?!${UNSPACED})[\\p{L}\\p{N}\\p{M}])+`, "gu");
/** A separator that people may leave out of a number, and the digits after it. */
const GROUPS = /^(?:[,.' ٬،]\d{3}(?!\d)|(?:,\d\d){1,3},\d{3}|-\d{3})/;
/** The units of a date or a time, which a text's second reading takes for slashes. */
const UNITS = /[年月時时点分년월시분]/g;
/** What Arabic and Hebrew attach to the front of a word. */
const PARTICLES = /^(?:[وف]?(?:[بكل]?(?:ال)?|لل)|ו?(?:כ?ש)?[בכלמ]?ה?)$/;

const isDigit = (code: number) => /\p{Nd}/u.test(String.fromCodePoint(code));

/** Returns the usual form of a character that Unicode does not decompose. */
function plain(character: string): string {
  const [code, at] = [character.codePointAt(0) ?? 0, PAIRS.indexOf(character)];
  if (!isDigit(code)) return at % 2 === 0 ? PAIRS.charAt(at + 1) : character;
  let zero = code;
  while (isDigit(zero - 1)) zero--;
  return String((code - zero) % 10);
}

/** Removes the case and the accents of one letter. The way through upper case turns "ß" into "ss". */
function foldLetter(letter: string): string {
  if (letter.length === 1 && letter < "\x80") return letter.toLowerCase();
  const withoutSymbols = letter.replace("´", "'").replace(/[\p{So}\p{Me}\ufdfa\ufdfb]/gu, " ");
  const lower = withoutSymbols.normalize("NFKD").toLowerCase().toUpperCase().toLowerCase();
  return lower.replace(ACCENT, "").replace("æ", "ae").replace("œ", "oe").replace(/./gu, plain).normalize();
}

export const foldText = (text: string) => text.replace(LETTER, foldLetter);

/** A folded text or word, and where in the original each of its code units comes from. */
interface Folded {
  text: string;
  origins: Range[];
}

function decode(letter: string): string {
  try {
    const codes = letter.replace(/%(?:25)+(?=[\da-f]{2})/gi, "%");
    return (/^%[\da-f]/i.test(codes) ? decodeURIComponent(codes) : letter).replace("\u200b", " ");
  } catch {
    return " "; // UTF-8 has no such character.
  }
}

/** With `decodes`, it replaces the codes in addresses, and zero-width spaces. */
function fold(original: string, decodes = false): Folded {
  let text = "";
  const origins: Range[] = [];
  for (const { 0: letter, index } of original.matchAll(decodes ? ESCAPE_OR_LETTER : LETTER)) {
    text += foldLetter(decodes ? decode(letter) : letter);
    while (origins.length < text.length) origins.push([index, index + letter.length]);
  }
  return { text, origins };
}

interface Reading {
  isJoined: boolean;
  isQuery: boolean;
}

const isSingle = (text = "") => /^.$/su.test(text);

/** Returns what stands between two parts in their word, or undefined if they are two words. */
function glue(left: RegExpExecArray, gap: string, right: RegExpExecArray, { isJoined, isQuery }: Reading) {
  const [isRun, isAfterDigit] = [Boolean(left[1]), /\d/.test(left[0].slice(-1))];
  if (isRun !== Boolean(right[1])) return undefined;
  let joins = /^['"`]$/.test(gap) && !isRun;
  if (/^\d/.test(right[0])) {
    const isNear = !isQuery && /^[^\n]{1,3}$/u.test(gap);
    if (isAfterDigit && isJoined && GROUPS.test(right.input.slice(right.index - gap.length))) return "";
    if (isAfterDigit) return isNear || (isSingle(gap) && gap > " ") ? "." : undefined;
    joins = gap === "-" || (isNear && !/^[+#]/.test(gap));
    if (joins && isSingle(left[0]) && (gap !== "-" || !isJoined)) return ".";
  } else if (gap === "-") joins = !isQuery || isJoined;
  else if (gap === ".") joins = !isAfterDigit && !isRun && isSingle(left[0]) && (!isQuery || isSingle(right[0]));
  return joins ? "" : undefined;
}

/** Returns where in a part a query may begin. */
function startsIn({ 0: part, 1: run }: RegExpExecArray): number[] {
  if (run) return Array.from({ length: part.length }, (_, at) => at);
  const nouns = [1, 2, 3, 4, 5].filter((at) => /../u.test(part.slice(at)) && PARTICLES.test(part.slice(0, at)));
  return [...new Set([0, Math.max(0, part.search(/\d/)), ...nouns])];
}

/** Returns the words of a text, each with the places where a query may begin. */
function split({ text, origins }: Folded, reading: Reading) {
  const [parts, words] = [[...text.matchAll(PART)], [] as (Folded & { starts: number[] })[]];
  let word: (typeof words)[number] | undefined;
  for (const [i, part] of parts.entries()) {
    const [next, end] = [parts[i + 1], part.index + part[0].length];
    const gap = text.slice(end, next?.index);
    const between = next && glue(part, gap, next, reading);
    // The signs of "C++" belong to it. In a query, the one in "Ctrl+C" only separates.
    const separates = reading.isQuery && gap.length === 1 && next && !next[1];
    const signs = separates || part[1] || /\d/.test(text.charAt(end - 1)) ? "" : gap.replace(/[^+#].*/s, "");
    const added = part[0] + (between ?? signs);
    if (!word) words.push((word = { text: "", origins: [], starts: [] }));
    for (const at of startsIn(part)) word.starts.push(word.text.length + at);
    for (const origin of origins.slice(part.index, part.index + added.length)) word.origins.push(origin);
    word.text += added;
    if (between === undefined) word = undefined;
  }
  return words;
}

/** Returns where each word of a query is in a text. Of the query's two readings, it takes the one that finds more. */
export function matchesIn(text: string, query: string): Range[][] {
  const asked = fold(query);
  const words = [fold(text), ...(/[%\u200b]/.test(text) ? [fold(text, true)] : [])].flatMap((folded) => [
    ...split(folded, { isJoined: false, isQuery: false }),
    ...split({ ...folded, text: folded.text.replace(UNITS, "/") }, { isJoined: true, isQuery: false }),
  ]);
  const find = (wanted: string) =>
    words.flatMap(({ text: word, origins, starts }) =>
      starts
        .filter((at) => word.startsWith(wanted, at))
        .map((at): Range => [origins[at]?.[0] ?? 0, origins[at + wanted.length - 1]?.[1] ?? 0]),
    );
  const read = (isJoined: boolean) =>
    split(asked, { isJoined, isQuery: true }).map((word) =>
      find(isJoined ? word.text.replace(/^ال(?=.{3})/u, "") : word.text),
    );
  const share = (matches: Range[][]) => matches.filter(({ length }) => length > 0).length / matches.length;
  const [apart, joined] = [read(false), read(true)];
  return share(apart) > share(joined) ? apart : joined;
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
  const lead = isFar
    ? `…${before
        .slice(-LEAD)
        .join("")
        .replace(/^\S{0,12}\s+/, "")}`
    : first;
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
