// What the components and a backend must agree on about Markdown: where code is, and what is too much.

import type { Nodes } from "mdast";
import { fromMarkdown } from "mdast-util-from-markdown";

/** These would hide or distort ordinary lines, such as "[INFO]: started" or "<br>". */
export const UNWANTED = [
  "definition", "gfmFootnoteDefinition", "htmlFlow", "htmlText", "codeIndented", "setextUnderline",
  "characterReference",
];

const parserWithout = (names: string[]) => (text: string) => (
  fromMarkdown(text, { extensions: [{ disable: { null: names } }] }));
const parse = parserWithout(UNWANTED);

/** The parser compares each of these with all before it, except in code. */
const MARKS = /[[\]]|\*+|~+|(?<![a-z\d])_+|_+(?![a-z\d])/gi;
const MAX_MARKS = 300;
/** Finding code needs none of the marks. */
const parseCode = parserWithout([...UNWANTED, "attention", "labelStartImage", "labelStartLink", "labelEnd"]);
/** Each of these opens or continues a quote or a list. */
const NESTING = /[ \t]*(?:>|(?:[-+*]|\d+[.)])(?:[ \t]|$))/gy;
const [MAX_DEPTH, MAX_NESTING] = [16, 300];
const MAX_LENGTH = 20_000;
/** What else is slow to parse, and how much of it a text may have. */
const COSTLY = [[/\r\n?|\n/g, 500], [/www\.|:\/\/|@|```/gi, 200], [/[_<.]/g, 1_500]] as const;

/** Reports whether a text would freeze the page, with deep nesting, or countless marks or cells. */
export function isTooIntricate(text: string): boolean {
  if (text.length > MAX_LENGTH) return true;
  if (COSTLY.some(([pattern, most]) => (text.match(pattern)?.length ?? 0) > most)) return true;
  const lines = text.split(/[\r\n]/);
  const columns = lines.reduce((most, line) => Math.max(most, line.split("|").length), 0);
  if (columns * lines.length > 10_000 || isTooNested(text) || /[*_~]{200}/.test(text)) return true;
  return hasManyMarks(text) && hasManyMarks(without(["code"], text));
}

const hasManyMarks = (text: string) => (text.match(MARKS)?.length ?? 0) > MAX_MARKS;

function isTooNested(text: string): boolean {
  const depths = text.split(/[\r\n]/).map((line) => line.match(NESTING)?.length ?? 0);
  return depths.some((depth) => depth > MAX_DEPTH) || depths.reduce((sum, depth) => sum + depth) > MAX_NESTING;
}

/** Returns a text with a space in place of each block of code, or of inline code as well. */
export function without(types: ("code" | "inlineCode")[], text: string): string {
  if (!/`|~~~/.test(text) || isTooNested(text)) return text;
  let [kept, from] = ["", 0];
  function visit(node: Nodes) {
    if ("children" in node) node.children.forEach(visit);
    if (!types.some((type) => type === node.type)) return;
    kept += `${text.slice(from, node.position?.start.offset)} `;
    from = node.position?.end.offset ?? from;
  }
  visit(parseCode(text));
  return kept + text.slice(from);
}

/** Returns a text without its marks, and without the addresses of labelled links. */
export function plainOf(text: string): string {
  return isTooIntricate(text) ? text : wordsIn(parse(text));
}

export function wordsIn(node: Nodes): string {
  if (!("children" in node)) return "value" in node ? node.value : " ";
  return node.children.map(wordsIn).join(["root", "blockquote", "list", "listItem"].includes(node.type) ? " " : "");
}
