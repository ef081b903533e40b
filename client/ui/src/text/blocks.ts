// Reads the Markdown of a message: here its blocks, and in inline.ts what is inside of them.
//
// Anybody may have written it, so the work has a limit. Each line is read a fixed number of times
// on each level of nesting, and each block and mark is paid from a budget. What is beyond the
// budget stays as it was typed. CommonMark's parsers can't promise that, and they change pasted text.

import { closes, fenceAt, isLanguage, withFencesApart } from "./fences.js";
import { parseInline } from "./inline.js";
import { type Block, type Context, type Item, linesIn, plainIn } from "./tree.js";

/** How many blocks, cells and marks of a message are read. Each makes about one element. */
const MAX_PARTS = 1_000;
/** A block of code has a frame and a button, and so counts as several. */
const FENCE_PARTS = 10;
const MAX_PARSED = 65_536;
const MAX_DEPTH = 8;
/** Browsers take seconds for one paragraph of a megabyte, and much less for its pieces. */
const PIECE = /[^]{1,8192}(?:$|(?<=\n))|[^]{1,8192}(?<=\s)|[^]{1,8192}/gu;
const SPENT = new RangeError("the message has too much Markdown");

const HEADING = /^ {0,3}#{1,6}[ \t]+(?=\S)/;
/** A single "#" also means "number", or begins a comment. A title has a capital, if its script has any. */
const TITLE = /^ {0,3}#[ \t]+[^\p{L}\p{N}]{0,8}(?!of\b|Of\b|OF\b)[\p{Lu}\p{Lo}]/u;
const COUNT = /\p{L} ?[:：=] ?[\d.,]+\s*$/u;
/** More stars are a hidden password, and more underscores a blank to fill in. */
const RULE = /^ {0,3}(?:-{3,}|([-*_])( ?)\1\2\1)\s*$/;
const QUOTE = /^ {0,3}>(?: |$)/;
/** Like all marks, a bullet needs words. So a line of a crontab is no list. */
const ITEM = /^( {0,3})(?:[-*]|(\d{1,9})[.)])[ \t]+(?![-*]\s)(?=\S)/;
const TASK = /^\[([ xX])\] +(?=\S)/;

/** A block that begins at a line: the index of the line after it, and a function that reads it. */
type Found = [end: number, read: (context: Context, depth: number) => Block];
type Finder = (lines: readonly string[], at: number) => Found | undefined;

export function parse(source: string, options: Omit<Context, "spend"> = {}): Block[] {
  let left = MAX_PARTS;
  function spend(count = 1) {
    left -= count;
    if (left < 0) throw SPENT;
  }

  const lines = withFencesApart(source.slice(0, MAX_PARSED).split(/\r\n?|\n/));
  const blocks: Block[] = [];
  let done = 0;
  try {
    for (const [end, read] of blocksIn(lines)) {
      if (end >= lines.length && source.length > MAX_PARSED) break; // The block may go on.
      spend();
      blocks.push(read({ ...options, spend }, 0));
      done = end;
    }
  } catch (error) {
    if (error !== SPENT) throw error;
  }
  const rest = lines.slice(textFrom(lines, done)).join("\n") + source.slice(MAX_PARSED);
  return [...blocks, ...(rest.match(PIECE) ?? []).map((text): Block => ({ type: "paragraph", children: [text] }))];
}

/**
 * Returns a text without its marks, and without the addresses of labelled links. The numbers and
 * signs of lists stay, and so do the marks around struck-out text.
 */
export const plainOf = (text: string): string => wordsOf(text);

/** What `summaryOf` returns for files is no Markdown. */
export function wordsOf(text: string, emojis?: Context["emojis"]): string {
  return text.startsWith("📎 ") ? text : linesIn(parse(text, { emojis })).map(plainIn).join(" ");
}

/** Returns the index of the first line from `start` on that fails a test, or the number of lines. */
function skip(lines: readonly string[], start: number, test: (line: string, at: number) => boolean): number {
  let at = start;
  while (at < lines.length && test(lines[at] ?? "", at)) at += 1;
  return at;
}

const isBlank = (line: string) => !/\S/.test(line);
const textFrom = (lines: readonly string[], start: number) => skip(lines, start, isBlank);

function* blocksIn(lines: readonly string[]): Generator<Found> {
  for (let at = textFrom(lines, 0); at < lines.length;) {
    const found = fence(lines, at) ?? line(lines, at) ?? quote(lines, at) ?? list(lines, at) ?? table(lines, at)
      ?? paragraph(lines, at);
    yield found;
    at = textFrom(lines, found[0]);
  }
}

function nested(lines: readonly string[], context: Context, depth: number): Block[] {
  if (depth >= MAX_DEPTH) throw SPENT;
  return Array.from(blocksIn(withFencesApart(lines)), ([, read]) => {
    context.spend();
    return read(context, depth + 1);
  });
}

/** Reports whether a line ends the paragraph before it. Of numbers, only "1." does. */
function interrupts(lines: readonly string[], at: number): boolean {
  const text = lines[at] ?? "";
  const item = ITEM.exec(text);
  if (item) return (item[2] ?? "1") === "1";
  return isBlank(text) || opensQuote(lines, at)
    || Boolean(fenceAt(lines, at) ?? line(lines, at) ?? columnsAt(lines, at));
}

function paragraph(lines: readonly string[], at: number, end?: number): Found {
  const last = end ?? skip(lines, at + 1, (_, i) => !interrupts(lines, i));
  const text = lines.slice(at, last).join("\n");
  return [last, (context) => ({ type: "paragraph", children: parseInline(text, context) })];
}

const line: Finder = (lines, at) => {
  const text = lines[at] ?? "";
  if (RULE.test(text) && at > 0 && at + 1 < lines.length) return [at + 1, () => ({ type: "rule" })];
  if (!HEADING.test(text) || (/^ *#\s/.test(text) && !isTitle(lines, at))) return undefined;
  return [at + 1, (context) => ({ type: "heading", children: parseInline(text.replace(HEADING, ""), context) })];
};

/** A comment has code right below it, or more comments beside it. */
function isTitle(lines: readonly string[], at: number): boolean {
  const [above = "", text = "", below = ""] = [lines[at - 1], lines[at], lines[at + 1]];
  if (!TITLE.test(text) || COUNT.test(text)) return false;
  return !/^#(?!#)/.test(above) && !/^(?:\s*[\p{Ll}$./]|#(?!#)|\w+=)/u.test(below);
}

const fence: Finder = (lines, at) => {
  const start = fenceAt(lines, at);
  if (!start) return undefined;
  const { indent, marks, rest } = start;
  const last = skip(lines, at + 1, (text) => !closes(text, marks));
  // What follows the fence is either a language, or the first line of the code.
  const name = rest.trim();
  const isNamed = name === "" || (isLanguage(name) && (last > at + 1 || last === lines.length));
  const code = [...isNamed ? [] : [rest], ...lines.slice(at + 1, last).map((text) => dedent(text, indent))];
  return [last + 1, (context) => {
    context.spend(FENCE_PARTS);
    return { type: "fence", language: isNamed ? name : "", text: code.join("\n") };
  }];
};

/** In a single line, "> 5 degrees" may mean "more than". */
function opensQuote(lines: readonly string[], at: number): boolean {
  const [text = "", below = ""] = [lines[at], lines[at + 1]];
  const quoted = text.replace(QUOTE, "");
  return quoted !== text && !isBlank(quoted) && (!/^\p{Sc}?\p{Nd}/u.test(quoted) || QUOTE.test(below));
}

/** A quote ends with its last ">", so an answer can follow in the next line. */
const quote: Finder = (lines, at) => {
  if (!opensQuote(lines, at)) return undefined;
  const end = skip(lines, at, (text) => QUOTE.test(text));
  const quoted = lines.slice(at, end).map((text) => text.replace(QUOTE, ""));
  return [end, (context, depth) => ({ type: "quote", blocks: nested(quoted, context, depth) })];
};

/** Removes a tab, or up to `width` spaces, from the start of a line. */
function dedent(text: string, width: number): string {
  return text.slice(width > 0 && text.startsWith("\t") ? 1 : Math.min(width, text.search(/[^ ]|$/)));
}

const list: Finder = (lines, at) => {
  const found: { typed: string; isNumbered: boolean; lines: string[] }[] = [];
  let end = at;
  for (let start = at; ; start = textFrom(lines, end)) {
    const [mark, indent = "", digits] = ITEM.exec(lines[start] ?? "") ?? [];
    if (!mark || (found[0] && found[0].isNumbered !== Boolean(digits))) break;
    const belongs = (text: string) => isBlank(text) || text.startsWith("\t") || text.startsWith(`${indent}  `);
    end = skip(lines, start + 1, belongs);
    const below = lines.slice(start + 1, end).map((text) => dedent(text, mark.length));
    const first = lines[start]?.slice(mark.length) ?? "";
    found.push({ typed: mark.trim(), isNumbered: Boolean(digits), lines: [first, ...below] });
  }
  if (!found[0]) return undefined;
  const { isNumbered } = found[0];
  return [end, (context, depth) => {
    context.spend(found.length);
    const items = found.map(({ typed, lines: [first = "", ...below] }): Item => {
      const box = TASK.exec(first)?.[1];
      const blocks = nested([first.replace(TASK, ""), ...below], context, depth);
      if (!box) return { marker: typed, blocks };
      return { marker: `${isNumbered ? `${typed} ` : ""}${box === " " ? "☐" : "☑"}`, blocks };
    });
    return { type: "list", isNumbered, items };
  }];
};

function cellsOf(row: string): string[] {
  return row.trim().replace(/^\||(?<!\\)\|$/g, "").split(/(?<!\\)\|/).map((cell) => cell.trim().replaceAll("\\|", "|"));
}

/** Returns the dashes of each column, if a table begins at a line. */
function columnsAt(lines: readonly string[], at: number): string[] | undefined {
  const [head = "", below = ""] = [lines[at], lines[at + 1]];
  if (!head.includes("|") || !below.includes("|")) return undefined;
  const columns = cellsOf(below);
  const isTable = columns.every((dashes) => /^:?-+:?$/.test(dashes)) && cellsOf(head).length === columns.length;
  return isTable ? columns : undefined;
}

const table: Finder = (lines, at) => {
  const columns = columnsAt(lines, at);
  if (!columns) return undefined;
  const end = skip(lines, at + 2, (text) => text.includes("|"));
  const rows = [lines[at] ?? "", ...lines.slice(at + 2, end)].map(cellsOf);
  if (rows.some((cells) => cells.length > columns.length)) return paragraph(lines, at, end);
  const align = columns.map((dashes) => (
    dashes.endsWith(":") ? (dashes.startsWith(":") ? "center" : "right") : undefined));
  return [end, (context) => {
    context.spend(rows.length * columns.length);
    const filled = rows.map((cells) => columns.map((_, x) => parseInline(cells[x] ?? "", context)));
    return { type: "table", align, rows: filled };
  }];
};
