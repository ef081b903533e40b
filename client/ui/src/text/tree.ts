// What a message consists of, once its Markdown has been read.

import type { Mention } from "../check.js";

export type Inline =
  | string
  | { type: "strong" | "em" | "del"; children: Inline[] }
  | { type: "code"; text: string }
  | { type: "mention"; text: string; person: Mention }
  /** Without `children`, the link shows its address as it was typed, which is `text`. */
  | { type: "link"; href: string; text: string; children?: Inline[] };

export interface Item {
  /** What stands before it: its number or sign as it was typed, and the box of a task. */
  marker: string;
  blocks: Block[];
}

export type Block =
  | { type: "paragraph" | "heading"; children: Inline[] }
  | { type: "quote"; blocks: Block[] }
  | { type: "list"; isNumbered: boolean; items: Item[] }
  | { type: "table"; align: (string | undefined)[]; rows: Inline[][][] }
  | { type: "fence"; language: string; text: string }
  | { type: "rule" };

/** What the parser needs while it reads one message. */
export interface Context {
  /** Pays for marks or blocks before they are read. It throws if the message has had its share. */
  spend: (count?: number) => void;
  /** Returns the person whose name begins at an index, and where it ends. */
  personAt?: (text: string, index: number) => { person: Mention; end: number } | undefined;
  emojis?: ReadonlyMap<string, string>;
}

/** Returns the lines, headings, markers and cells of some blocks, in order. */
export function linesIn(blocks: readonly Block[]): Inline[][] {
  return blocks.flatMap((block) => {
    switch (block.type) {
      case "quote": return linesIn(block.blocks);
      case "list": return block.items.flatMap((item) => [[item.marker], ...linesIn(item.blocks)]);
      case "table": return block.rows.flat();
      case "fence": return [[block.text]];
      case "rule": return [];
      default: return [block.children];
    }
  });
}

/** Returns the parts of a line that have no others inside them. */
export function leavesOf(nodes: readonly Inline[]): Inline[] {
  return nodes.flatMap((node) => (
    typeof node !== "string" && "children" in node && node.children ? leavesOf(node.children) : node));
}

export function wordsIn(nodes: readonly Inline[]): string {
  return leavesOf(nodes).map((leaf) => (typeof leaf === "string" ? leaf : "text" in leaf ? leaf.text : "")).join("");
}

/** Returns a line for places without styles. It keeps what changes the meaning: "~~100~~ 80" is not "100 80". */
export function plainIn(nodes: readonly Inline[]): string {
  const parts = nodes.map((node) => {
    if (typeof node === "string") return node;
    const text = "children" in node && node.children ? plainIn(node.children) : wordsIn([node]);
    return node.type === "del" ? `~~${text}~~` : text;
  });
  // Only a style has separated these numbers.
  const meets = (part: string, i: number) => /^\p{N}/u.test(part) && /\p{N}$/u.test(parts[i - 1]?.slice(-2) ?? "");
  return parts.map((part, i) => (meets(part, i) ? ` ${part}` : part)).join("");
}
