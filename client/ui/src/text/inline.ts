// Reads the marks, code, links, mentions and emojis of a paragraph, in one pass from left to right.
//
// Marks only count around whole words, and never between braces. All other characters stay, also
// backslashes. That is why pasted queries, paths, formulas and JSON arrive as they were.

import { ADDRESS, LETTER, MAIL, mailto, readAddress } from "./links.js";
import type { Context, Inline } from "./tree.js";

/** Where something may begin. Each choice has a limited length, or is skipped as a whole. */
const TOKEN = new RegExp([
  `(?<mail>${MAIL})`,
  `(?<address>${ADDRESS})`,
  String.raw`(?<emojis>(?::[-+\w]{1,50}:)+)(?!/)`,
  "`+|\\*+|_+|~+|(?<!\\S)!\\[|[[\\]{@＠]",
].join("|"), "giu");
const TARGET = /\(((?:https?:\/\/|mailto:)(?:[^\s()]|\((?:[^\s()]|\((?:[^\s()]|\([^\s()]*\))*\))*\))+)\)/iy;

/** The edges of a word: a space, an emoji or punctuation outside of ASCII, then perhaps brackets or marks. */
const EDGE = String.raw`\s|\ufe0f|(?![\0-\x7f])[\p{P}\p{So}]`;
const BEFORE_WORD = new RegExp(String.raw`(?:^|${EDGE})[(\[*_~]*$`, "u");
const AFTER_WORD = new RegExp(String.raw`^[.,:;!?)\]*_~]*(?:$|${EDGE}|\(http)`, "u");
/** What makes the name of an emoji part of a word, a path or a key. */
const IN_WORD = {
  before: new RegExp(String.raw`(?:${LETTER.source}|[:/[=-]|\w_)$`, "u"),
  after: new RegExp(String.raw`^(?:${LETTER.source}|[:{[\]<$%/=-]|\*(?!\*)|_\w)`, "u"),
};
/** How many characters beside a mark are looked at. */
const NEAR = 12;

const STYLES: Record<string, readonly ("strong" | "em" | "del")[] | undefined> = {
  "*": ["em"], "_": ["em"], "**": ["strong"], "***": ["strong", "em"], "~~": ["del"],
};

/** A mark that waits for its end. Until then, it is the text at `index` of the nodes. */
interface Opener {
  mark: string;
  index: number;
  /** Where in the text its line ends. */
  lineEnd: number;
}

export function parseInline(text: string, context: Context): Inline[] {
  const line = new Line(text, context);
  for (let from = 0; ;) {
    TOKEN.lastIndex = from;
    const match = TOKEN.exec(text);
    if (!match) return line.finish();
    from = line.read(match) ?? match.index + match[0].length;
  }
}

class Line {
  #text: string;
  #context: Context;
  #nodes: Inline[] = [];
  /** The text before this index is in the nodes. */
  #done = 0;
  /** At most one of each mark, which limits the depth. */
  #marks: Opener[] = [];
  #brackets: Opener[] = [];
  #ends: Map<number, number> | undefined;
  /** Where the braces end that the parser is in. */
  #bracesEnd = 0;
  #lineEnd = -1;

  constructor(text: string, context: Context) {
    this.#text = text;
    this.#context = context;
  }

  finish(): Inline[] {
    return joined([...this.#nodes, this.#text.slice(this.#done)]);
  }

  /** Reads a token. If it turns out to be something, this returns the index after that. */
  read({ 0: token, index: start, groups: { address, mail, emojis } = {} }: RegExpExecArray): number | undefined {
    const end = start + token.length;
    if (address) return this.#address(start, token);
    if (mail) return this.#mail(start, token);
    if (token === "@" || token === "＠") return this.#mention(start);
    if (start < this.#bracesEnd || this.#text[start - 1] === "\\") return undefined;
    if (emojis) return this.#emojis(start, end);
    if (token === "{") this.#bracesEnd = this.#endOf(start) ?? 0;
    else if (token.startsWith("`")) return this.#code(start, token.length);
    else if (token.endsWith("[")) this.#brackets.push(this.#open(token, start));
    else if (token === "]") return this.#link(start);
    else this.#mark(token, start, end);
    return undefined;
  }

  /** Puts a node in the place of a part of the text. */
  #add(start: number, end: number, node: Inline): number {
    this.#context.spend();
    this.#nodes.push(this.#text.slice(this.#done, start), node);
    this.#done = end;
    return end;
  }

  #open(mark: string, start: number): Opener {
    this.#add(start, start + mark.length, mark);
    if (this.#lineEnd < start) this.#lineEnd = this.#text.indexOf("\n", start) >>> 0;
    return { mark, index: this.#nodes.length - 1, lineEnd: this.#lineEnd };
  }

  /** Takes the nodes from an opener to a closing mark. What has opened between them stays text. */
  #close({ index }: Opener, start: number, end: number): Inline[] {
    this.#add(start, end, "");
    this.#marks = this.#marks.filter((opener) => opener.index < index);
    this.#brackets = this.#brackets.filter((opener) => opener.index < index);
    return joined(this.#nodes.splice(index).slice(1));
  }

  #endOf(start: number): number | undefined {
    this.#ends ??= pairsIn(this.#text);
    return this.#ends.get(start);
  }

  #address(start: number, head: string): number {
    const { end, href } = readAddress(this.#text, start, head, this.#marks.map(({ mark }) => mark).join(""));
    const text = this.#text.slice(start, end);
    return this.#add(start, end, href ? { type: "link", href, text } : text);
  }

  #mail(start: number, text: string): number {
    const end = start + text.length;
    const isWhole = this.#text[start - 1] !== "_" || this.#text[end] === "_";
    return this.#add(start, end, isWhole ? { type: "link", href: mailto(text), text } : text);
  }

  #code(start: number, ticks: number): number | undefined {
    const end = this.#endOf(start);
    // Behind a letter, it is an apostrophe.
    if (end === undefined || (ticks === 1 && LETTER.test(this.#text.charAt(start - 1)))) return undefined;
    const text = this.#text.slice(start + ticks, end - ticks);
    return this.#add(start, end, { type: "code", text: /^ .+ $/s.test(text) ? text.slice(1, -1) : text });
  }

  #mention(start: number): number | undefined {
    if (LETTER.test(this.#text.charAt(start - 1)) || !/\S/.test(this.#text.charAt(start + 1))) return undefined;
    this.#context.spend(); // for the search
    const found = this.#context.personAt?.(this.#text, start + 1);
    if (!found) return undefined;
    const { person, end } = found;
    return this.#add(start, end, { type: "mention", text: this.#text.slice(start, end), person });
  }

  /** Names of emojis are words of their own, except for "yes:+1:". Those in "ERROR:key: 1" and "x[:-1:]" are none. */
  #emojis(start: number, end: number): number | undefined {
    const names = this.#text.slice(start, end);
    const [before, after] = [this.#text.slice(Math.max(0, start - NEAR), start), this.#text.slice(end, end + NEAR)];
    const begins = !IN_WORD.before.test(before) || names.startsWith(":+1:");
    if (!begins || IN_WORD.after.test(after)) return undefined;
    const shown = names.replace(/:([^:]+):/g, (typed, name: string) => this.#context.emojis?.get(name) ?? typed);
    return shown === names ? undefined : this.#add(start, end, shown);
  }

  #link(start: number): number | undefined {
    const opener = this.#brackets.pop();
    if (!opener) return undefined;
    TARGET.lastIndex = start + 1;
    const [target, href] = TARGET.exec(this.#text) ?? [];
    if (!target || !href) return undefined;
    const end = start + 1 + target.length;
    const children = this.#close(opener, start, end);
    const isLabelled = children.some((node) => typeof node !== "string" || node.trim());
    this.#nodes.push({ type: "link", href, text: href, ...(isLabelled && { children }) });
    this.#brackets = []; // Links don't nest.
    return end;
  }

  #mark(mark: string, start: number, end: number): void {
    if (!STYLES[mark]) return;
    const [before, after] = [this.#text.slice(Math.max(0, start - NEAR), start), this.#text.slice(end, end + NEAR)];
    // A single mark ends in its line, unlike the stars of "5 €*" and its footnote.
    const isNear = ({ mark: open, lineEnd }: Opener) => open.length > 1 || start < lineEnd;
    this.#marks = this.#marks.filter(isNear);
    if (endsWords(mark, before, after) && this.#closeMarks(mark, start)) return;
    const begins = beginsWords(mark, before, after);
    // After "*a*/*b", the next star would not close the first one. The underscore of "my_name" is no mark at all.
    const isInName = mark === "_" && LETTER.test(before.slice(-1)) && LETTER.test(after.charAt(0));
    const isStray = /\S$/.test(before) && !isInName;
    if (begins || isStray) this.#marks = this.#marks.filter((opener) => opener.mark !== mark);
    if (begins) this.#marks.push(this.#open(mark, start));
  }

  /** Ends what a mark has begun. "***" is "*" and "**" in either order. Returns whether anything has ended. */
  #closeMarks(mark: string, start: number): boolean {
    const isPartOf = (part: string, whole: string) => whole === "***" && whole.includes(part);
    const opener = this.#marks.findLast(({ mark: open }) => (
      open === mark || isPartOf(open, mark) || isPartOf(mark, open)));
    if (!opener) return false;
    const used = opener.mark.length < mark.length ? opener.mark : mark;
    let nodes = this.#close(opener, start, start + used.length);
    for (const type of STYLES[used] ?? []) nodes = [{ type, children: nodes }];
    const [stillOpen, toClose] = [opener.mark.slice(used.length), mark.slice(used.length)];
    if (stillOpen) this.#marks.push({ ...opener, mark: stillOpen, index: this.#nodes.push(stillOpen) - 1 });
    this.#nodes.push(...nodes);
    if (toClose) this.#closeMarks(toClose, start + used.length);
    return true;
  }
}

// Double marks are rare in code, so any character that is not part of a word or a path can be beside them.

function beginsWords(mark: string, before: string, after: string): boolean {
  if (!/^[^\s.,;=/\\)\]}]/.test(after)) return false;
  return mark.length > 1 ? !LETTER.test(before.slice(-1)) && !/[)\]/]$/.test(before) : BEFORE_WORD.test(before);
}

function endsWords(mark: string, before: string, after: string): boolean {
  if (!/[^\s/([{]$/.test(before)) return false;
  if (mark.length === 1) return AFTER_WORD.test(after);
  return /\p{L}[:.!?]$/u.test(before) || (!LETTER.test(after.charAt(0)) && !after.startsWith("("));
}

/** Returns where the code or the braces end that begin at each index. */
function pairsIn(text: string): Map<number, number> {
  const [ends, ticks] = [new Map<number, number>(), new Map<string, number>()];
  const braces: number[] = [];
  for (const { 0: token, index } of text.matchAll(/`+|[{}]/g)) {
    const start = token === "}" ? braces.pop() : ticks.get(token);
    if (start !== undefined) ends.set(start, index + token.length);
    if (token === "{") braces.push(index);
    else if (token !== "}") ticks.set(token, index);
  }
  return ends;
}

/** Joins neighbouring texts. */
function joined(nodes: readonly Inline[]): Inline[] {
  const result: Inline[] = [];
  for (const node of nodes) {
    const last = result.at(-1);
    if (typeof node === "string" && typeof last === "string") result[result.length - 1] = last + node;
    else if (node) result.push(node);
  }
  return result;
}
