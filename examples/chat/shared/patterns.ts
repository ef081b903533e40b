// Turns a search into regular expressions. PostgreSQL finds messages with them, and the page marks
// the matches. They spell out all forms of each letter, so they don't depend on a database's
// locale.

import { MAX_QUERY } from "./api";

/**
 * Accents, and the optional signs of Hebrew and Arabic. In other scripts, marks are part of the
 * spelling.
 */
const ACCENT = "[\u0300-\u036f\u0591-\u05bd\u05bf\u05c1\u05c2\u0640\u064b-\u065f\u0670]";
const ACCENTS = new RegExp(ACCENT, "g");
/** Letters that people type for each other, although Unicode does not relate them. */
const ALIKE: Record<string, string> = { ø: "o", ł: "l", đ: "d", ı: "i", ς: "σ", ى: "ي", ة: "ه", "’": "'" };

/** Returns the words of a query, in lower case and without accents. */
export function wordsOf(query: string): string[] {
  const words = query.slice(0, MAX_QUERY).toWellFormed().normalize().replace(ACCENTS, "").split(/[\s\0]+/);
  return [...new Set(words.map((word) => Array.from(word, baseOf).join("").replaceAll("ß", "ss")))].filter(Boolean);
}

/**
 * Returns a pattern for each word. It also matches inside of words, in any case, and with any
 * accents.
 */
export function patternsOf(query: string): string[] {
  return wordsOf(query).map((word) => word.replace(/ss|./gsu, (letter) => (
    letter === "ss" ? `(?:${patternOf("s").repeat(2)}|[ßẞ])` : patternOf(letter))));
}

/**
 * Returns a number for every three adjacent letters, and for each letter outside of ASCII, which
 * can be a word. If a word's pattern matches a text, the text has all pieces of that word.
 */
export function piecesOf(text: string): number[] {
  const plain = text.replace(/[A-Z]|\P{ASCII}/gu, (letter) => baseOf(letter).normalize("NFD"));
  const pieces = new Set<number>();
  for (const word of plain.replace(ACCENTS, "").replaceAll("ß", "ss").split(/\s+/)) {
    for (let i = 0; i < word.length; i += 1) {
      const code = word.charCodeAt(i);
      if (code > 0x7f) pieces.add(code);
      if (i >= 2) pieces.add((word.charCodeAt(i - 2) << 16) ^ (word.charCodeAt(i - 1) << 8) ^ code);
    }
  }
  return [...pieces].sort((a, b) => a - b);
}

function patternOf(letter: string): string {
  const forms = `[${(formsOf().get(letter) ?? letter).replace(/[\\\][^-]/g, "\\$&")}]`;
  // Some systems store が or 한 as several characters.
  const decomposed = letter.normalize("NFD");
  return `${decomposed === letter ? forms : `(?:${forms}|${decomposed})`}${ACCENT}*`;
}

/** Returns "e" for "É" and "ｅ", for example. */
function baseOf(letter: string): string {
  const base = letter.normalize("NFKD").toLowerCase().replace(ACCENTS, "").normalize();
  return base.length === 1 ? ALIKE[base] ?? base : letter;
}

let forms: Map<string, string> | undefined;

/** Returns all letters by their base. */
function formsOf(): Map<string, string> {
  if (forms) return forms;
  forms = new Map();
  for (let code = 0x21; code <= 0xffff; code += 1) {
    const letter = String.fromCharCode(code);
    const base = baseOf(letter);
    if (base !== letter) forms.set(base, (forms.get(base) ?? base) + letter);
  }
  return forms;
}
