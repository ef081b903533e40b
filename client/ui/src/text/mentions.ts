// Finds "@Ann Meyer" in a text.

import type { Mention } from "../check.js";
import { without } from "./syntax.js";

/** A letter or digit of a script that puts spaces between its words. */
const LETTER = /(?![\p{scx=Han}\p{scx=Hira}\p{scx=Kana}\p{sc=Hang}\p{sc=Thai}\p{sc=Laoo}\p{sc=Khmr}])[\p{L}\p{N}]/u;
/** An address ends where the Markdown around it may go on. */
const ADDRESS = /(?:https?:\/\/|\bwww\.)(?:(?![<>|)\]])[!-~])+/g;

/** Splits a text into parts, of which the mentions have a person. The longest name wins. */
export function splitMentions<P extends Mention>(text: string, people: readonly P[]): { text: string; person?: P }[] {
  const parts = [];
  let done = 0;
  for (const { index } of text.matchAll(/@/g)) {
    if (index < done || LETTER.test(text.charAt(index - 1))) continue; // such as an e-mail address
    const [person] = people.filter(({ name }) => hasNameAt(text, index + 1, name))
      .sort((a, b) => b.name.length - a.name.length);
    if (!person) continue;
    const end = index + 1 + person.name.length;
    parts.push({ text: text.slice(done, index) }, { text: text.slice(index, end), person });
    done = end;
  }
  return [...parts, { text: text.slice(done) }];
}

/** Returns the people whom a message mentions outside of code and links. */
export function mentionedIn<P extends Mention>(markdown: string, people: readonly P[]): P[] {
  if (splitMentions(markdown, people).length === 1) return []; // Most texts need no parsing.
  const parts = splitMentions(without(["code", "inlineCode"], markdown).replace(ADDRESS, " "), people);
  return [...new Set(parts.flatMap(({ person }) => person ?? []))];
}

function hasNameAt(text: string, start: number, name: string): boolean {
  const end = start + name.length;
  return text.slice(start, end).toLowerCase() === name.toLowerCase() && !LETTER.test(text.charAt(end));
}
