// Turns Markdown that anybody may have written into elements. HTML stays text, and images become
// links, so no text can run a script or load an address. People see all that they have typed.

import type { List, Nodes, Parents, Table } from "mdast";
import { fromMarkdown } from "mdast-util-from-markdown";
import { gfmFromMarkdown } from "mdast-util-gfm";
import { gfm } from "micromark-extension-gfm";
import { Fragment, type ReactNode } from "react";
import { CodeBlock } from "./CodeBlock.js";
import { isTooIntricate, UNWANTED, wordsIn } from "./syntax.js";

const SYNTAX = {
  // One tilde is no mark, or "20~25, 30~35" would lose both.
  extensions: [gfm({ singleTilde: false }), { disable: { null: UNWANTED } }],
  mdastExtensions: [gfmFromMarkdown()],
};
/** A text without these is one plain line, and needs no parser. */
const SPECIAL = /[\n\r*_~`[\]<\\@]|:\/\/|www\.|^[\s\d#>+-]/i;

interface Context {
  source: string;
  /** Renders a text outside of code and links. */
  words: (text: string) => ReactNode;
  /** The lines of the source, in a paragraph that is not part of a quote or a list. */
  lines?: string[];
  inLink?: boolean;
}

export function renderMarkdown(source: string, words: Context["words"]): ReactNode {
  if (isTooIntricate(source)) return paragraph(source);
  if (!SPECIAL.test(source)) return paragraph(words(source));
  try {
    const lines = source.split(/\r\n?|\n/);
    return fromMarkdown(source, SYNTAX).children.map((node, i) => (
      <Fragment key={i}>{render(node, { source, words, ...(node.type === "paragraph" && { lines }) })}</Fragment>));
  } catch {
    return paragraph(source);
  }
}

const paragraph = (content: ReactNode) => <p className="st-p" dir="auto">{content}</p>;
const typedIn = ({ position }: Nodes, source: string) => source.slice(position?.start.offset, position?.end.offset);

function inside({ children }: Parents, context: Context): ReactNode {
  return children.map((child, i) => <Fragment key={i}>{render(child, context)}</Fragment>);
}

function render(node: Nodes, context: Context): ReactNode {
  const typed = typedIn(node, context.source);
  if (wouldLoseText(node, typed)) return paragraph(typed);
  if (isProduct(node, context.source) || isPath(node, typed)) return typed;
  switch (node.type) {
    case "text": {
      // Most backslashes are part of a path or a shrug.
      const keepsBackslashes = context.lines && !context.inLink && typed.includes("\\");
      if (keepsBackslashes) return context.words(typed.replace(/\\([*`[\]])/g, "$1"));
      const lines = node.value.split("\n").map((line, i) => (i > 0 ? indentation(node, i, context) : "") + line);
      return context.inLink ? node.value : context.words(lines.join("\n"));
    }
    case "paragraph": return paragraph(<>{indentation(node, 0, context)}{inside(node, context)}</>);
    // A member's heading is not part of the page's outline.
    case "heading": return <p className="st-p st-heading" dir="auto">{inside(node, context)}</p>;
    case "strong": return <strong>{inside(node, context)}</strong>;
    case "emphasis": return <em>{inside(node, context)}</em>;
    case "delete": return <del>{inside(node, context)}</del>;
    case "blockquote": {
      // Markdown would make the answer in the next line part of the quote.
      const parts = node.position?.start.column === 1 ? typed.split(/(?<=^>.*)\n(?!>)/m) : [];
      if (parts.length < 2) return <blockquote className="st-quote">{inside(node, context)}</blockquote>;
      return parts.map((part, i) => <Fragment key={i}>{renderMarkdown(part, context.words)}</Fragment>);
    }
    case "break": return "\n";
    case "thematicBreak": return <hr className="st-rule" />;
    case "inlineCode": return <code className="st-inline-code">{node.value}</code>;
    case "code": return <CodeBlock code={node.value} label={[node.lang, node.meta].join(" ").trim()} />;
    case "list": return list(node, context);
    case "table": return table(node, context);
    case "image": return context.inLink ? node.alt || node.url : link(node.url, node.alt || node.url);
    case "link": {
      if (context.inLink) return inside(node, context);
      const isLabelled = node.url !== typed && node.children.length > 0;
      const label = wordsIn(node);
      if (isLabelled && namesOtherHost(label, node.url)) return <>{label} ({link(node.url, node.url)})</>;
      if (isLabelled) return link(node.url, inside(node, { ...context, inLink: true }));
      // In Chinese and Japanese, no space follows an address.
      const [url = "", ...rest] = node.url.split(/([、。，！？（）「」])/);
      return <>{link(url, url)}{context.words(rest.join(""))}</>;
    }
    default: return typed;
  }
}

/** Markdown drops the spaces before a line, which pasted code or YAML needs. */
function indentation({ position }: Nodes, line: number, { lines }: Context): string {
  return (position && lines?.[position.start.line + line - 1]?.match(/^[ \t]+/)?.[0]) ?? "";
}

/** Only links into this page stay in its tab. The title reveals where a link leads. */
function link(href: string, content: ReactNode): ReactNode {
  if (!/^(https?:\/\/|mailto:)/i.test(href)) return <>{content}{href && href !== content && ` (${href})`}</>;
  const isHere = typeof location !== "undefined" && href.startsWith(`${location.origin}${location.pathname}#`);
  const target = isHere ? undefined : "_blank";
  return <a className="st-link" href={href} title={href} target={target} rel="noreferrer nofollow">{content}</a>;
}

function list({ ordered, start, children }: List, context: Context): ReactNode {
  const items = children.map((item, i) => {
    // Markdown would show "3." and "7." as 3 and 4. Only a repeated first number counts on.
    const number = Number.parseInt(typedIn(item, context.source), 10);
    return (
      <li key={i} className="st-item" value={ordered && number !== start ? number : undefined} data-done={item.checked}>
        {inside(item, context)}
      </li>
    );
  });
  if (!ordered) return <ul className="st-bullets">{items}</ul>;
  return <ol className="st-numbers" start={start ?? 1}>{items}</ol>;
}

function table({ align, children }: Table, context: Context): ReactNode {
  const rows = children.map((row, y) => (
    <tr key={y}>
      {row.children.map((cell, x) => {
        const Cell = y === 0 && cell.children.length > 0 ? "th" : "td";
        return <Cell key={x} className="st-cell" data-align={align?.[x]}>{inside(cell, context)}</Cell>;
      })}
    </tr>
  ));
  return <div className="st-table" tabIndex={0}><table><tbody>{rows}</tbody></table></div>;
}

/** Reports whether a node only looks like Markdown, as "42." or ">= 5", or has surplus cells. */
function wouldLoseText(node: Nodes, typed: string): boolean {
  if (node.type === "heading" || node.type === "blockquote") return !node.children[0] || /^>[^\s>]/.test(typed);
  if (node.type === "list") return node.children.every((item) => item.children.length === 0);
  return node.type === "table" && node.children.some((row) => row.children.length > (node.align?.length ?? 0));
}

/** Reports whether asterisks are inside of a word, as in "2*3*4". */
function isProduct({ type, position }: Nodes, source: string): boolean {
  if ((type !== "emphasis" && type !== "strong") || position?.start.line !== position?.end.line) return false;
  const around = source.charAt((position?.start.offset ?? 0) - 1) + source.charAt(position?.end.offset ?? 0);
  return /^[a-z\d]{2}$/i.test(around);
}

/** Reports whether marks are part of a file's name, as in "__init__.py" or "*.js and *.ts". */
function isPath({ type }: Nodes, typed: string): boolean {
  return (type === "emphasis" || type === "strong") && /^__\w+__$|^\*+[./]|\/\*+$/.test(typed);
}

/** Reports whether the label of a link looks like an address, but not like the one it leads to. */
function namesOtherHost(label: string, url: string): boolean {
  const hostOf = (text: string) => /^(?:\w+:\/\/|mailto:)?(?:www\.)?([^/?#\s]*)/.exec(text.trim().toLowerCase())?.[1];
  return /\.\p{L}{2}/u.test(hostOf(label) ?? "") && hostOf(label) !== hostOf(url);
}
