// Shows a model's Markdown, which a prompt or a web page may have dictated. HTML stays text, and
// images become links, so no text can run a script or load a foreign address.

import type { List, ListItem, Nodes, Parents, Root } from "mdast";
import { type ComponentProps, Fragment, memo, PureComponent, type ReactNode, useRef } from "react";
import ReactMarkdown, { type Components, type Options } from "react-markdown";
import rehypeHighlight from "rehype-highlight";
import remarkBreaks from "remark-breaks";
import remarkGfm from "remark-gfm";
import { blocksOf, isCode, useGrowing } from "./blocks.ts";
import { CopyButton } from "./parts.tsx";

/** These would hide or distort ordinary lines, such as "[INFO]: started" or "<br>". */
const UNWANTED = ["definition", "gfmFootnoteDefinition", "htmlFlow", "htmlText", "codeIndented", "setextUnderline"];

/** The parser compares each of these with all before it in a paragraph, an item or a row. */
const MARKS = /[[\]]|\*+|~+|(?<![a-z\d])_+|_+(?![a-z\d])/gi;
const MAX_MARKS = 300;
const ITEM_OR_ROW = /\n[ \t>]*(?:[-+*]\s|\d+[.)]\s|\|)/;
/** Code in a list, which is no block of its own. */
const INNER_CODE = /^ +(`{3,})[^`\n]*\n[^]*?(?:^ +\1|(?![^]))/gm;

interface Props {
  text: string;
  /** Whether the model is still writing the text. */
  isGrowing: boolean;
}

/** While the text grows, only its last block is parsed again. */
export const Markdown = memo(function Markdown({ text, isGrowing }: Props) {
  const blocks = blocksOf(text);
  return (
    <div className="text markdown">
      {blocks.map((block, index) => (
        <Fragment key={index}>
          {index > 0 && "\n\n"}
          <Block text={block} isGrowing={isGrowing && index === blocks.length - 1} />
        </Fragment>
      ))}
    </div>
  );
});

const Block = memo(function Block({ text, isGrowing }: Props) {
  return <Parsed text={useGrowing(text, isGrowing)} />;
});

/** Shows the text itself if it can't be parsed, so that one answer never breaks the page. */
class Parsed extends PureComponent<{ text: string }, { failed: boolean }> {
  override state = { failed: false };

  static getDerivedStateFromError() {
    return { failed: true };
  }

  override render() {
    const { text } = this.props;
    if (this.state.failed || isTooIntricate(text)) return <p className="as-typed">{text}</p>;
    return <ReactMarkdown {...OPTIONS}>{text}</ReactMarkdown>;
  }
}

/** Reports whether a text would freeze the page, with deep nesting, or countless marks or cells. */
function isTooIntricate(text: string): boolean {
  if (isCode(text)) return false;
  const parts = text.replace(INNER_CODE, "").split(ITEM_OR_ROW);
  if (parts.some((part) => (part.match(MARKS)?.length ?? 0) > MAX_MARKS)) return true;
  const lines = text.split(/[\r\n]/);
  const columns = lines.reduce((most, line) => Math.max(most, line.split("|").length), 0);
  return columns * lines.length > 10_000 || /^(?:[ \t]*(?:>|[-+*][ \t]|\d+[.)][ \t])){17}|[*_~]{200}/m.test(text);
}

/** Adapts Markdown, so that all of the text is shown. */
function remarkWhole(this: { data(): object }) {
  const { micromarkExtensions } = this.data() as { micromarkExtensions: object[] };
  micromarkExtensions.push({ disable: { null: UNWANTED } });
  return (tree: Root, source: { toString(): string }) => adapt(tree, source.toString());
}

function adapt(parent: Parents, source: string): void {
  parent.children = parent.children.map((node): Nodes => {
    const typed = source.slice(node.position?.start.offset, node.position?.end.offset);
    if (wouldLoseText(node)) return { type: "paragraph", children: [{ type: "text", value: typed }] };
    if (isProduct(node, source)) return { type: "text", value: typed };
    if (node.type === "listItem" && parent.type === "list") keepNumber(node, parent, typed);
    if (node.type === "image" && parent.type === "link") return { type: "text", value: node.alt || node.url };
    if (node.type === "image") return link(node.url, node.alt || node.url);
    if (node.type === "link" && node.children.length === 0) return link(node.url, node.url);
    if (node.type === "code") node.data = { hProperties: { title: [node.lang, node.meta].join(" ").trim() } };
    if ("children" in node) adapt(node, source);
    return node;
  }) as typeof parent.children;
}

/** Reports whether a node is a list without text, such as "42.", or a table with surplus cells. */
function wouldLoseText(node: Nodes): boolean {
  if (node.type === "list") return node.children.every((item) => item.children.length === 0);
  return node.type === "table" && node.children.some((row) => row.children.length > (node.align?.length ?? 0));
}

/** Reports whether asterisks are inside of a word, as in "2*3*4". */
function isProduct({ type, position }: Nodes, source: string): boolean {
  if ((type !== "emphasis" && type !== "strong") || position?.start.line !== position?.end.line) return false;
  const around = source.charAt((position?.start.offset ?? 0) - 1) + source.charAt(position?.end.offset ?? 0);
  return /^[a-z\d]{2}$/i.test(around);
}

/** Markdown would show "3." and "7." as 3 and 4. Only a repeated first number counts on. */
function keepNumber(item: ListItem, list: List, typed: string): void {
  const value = Number.parseInt(typed, 10);
  if (list.ordered && value !== list.start) item.data = { hProperties: { value: `${value}` } };
}

function link(url: string, value: string): Nodes {
  return { type: "link", url, children: [{ type: "text", value }] };
}

/** The title reveals where a link leads. */
function Link({ href = "", children }: ComponentProps<"a">) {
  if (!/^(https?:\/\/|mailto:)/i.test(href)) return <>{children}{href && href !== children && ` (${href})`}</>;
  return <a href={href} title={href} target="_blank" rel="noreferrer">{children}</a>;
}

function CodeBlock({ label, children }: { label: string; children: ReactNode }) {
  const code = useRef<HTMLPreElement>(null);
  return (
    <div className="code" dir="ltr">
      <small>{label || "text"}</small>
      <CopyButton label="Copy code" getText={() => code.current?.textContent ?? ""} />
      <pre ref={code}>{children}</pre>
    </div>
  );
}

const COMPONENTS: Components = {
  a: Link,
  p: ({ children }) => <p dir="auto">{children}</p>,
  ul: ({ children, className }) => <ul dir="auto" className={className}>{children}</ul>,
  ol: ({ children, start }) => <ol dir="auto" start={start}>{children}</ol>,
  table: ({ children }) => <div className="table"><table>{children}</table></div>,
  code: ({ children, className }) => <code className={className}>{children}</code>,
  pre({ children, node }) {
    const [code] = node?.children ?? [];
    return <CodeBlock label={code?.type === "element" ? String(code.properties.title) : ""}>{children}</CodeBlock>;
  },
};

// Setting up the languages takes longer than highlighting a block, so all blocks share them.
const highlighter = rehypeHighlight();

const OPTIONS: Options = {
  remarkPlugins: [[remarkGfm, { singleTilde: false }], remarkWhole, remarkBreaks],
  rehypePlugins: [() => highlighter],
  components: COMPONENTS,
  urlTransform: (url) => url, // Link decides which addresses are safe.
};
