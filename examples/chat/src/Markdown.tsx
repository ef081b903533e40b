// Shows Markdown that anybody may have written. HTML stays text, and images become links, so no
// text can run a script or load a foreign address.

import { nameToEmoji } from "gemoji";
import type { List, ListItem, Nodes, Parents, PhrasingContent, Root } from "mdast";
import { Component, type ComponentProps, memo, type ReactNode, useRef, useState } from "react";
import ReactMarkdown, { type Components, type Options } from "react-markdown";
import rehypeHighlight from "rehype-highlight";
import remarkGfm, { type Options as GfmOptions } from "remark-gfm";
import { isTooIntricate, UNWANTED } from "../shared/markdown";
import "./styles/markdown.css";

/** One tilde is no mark, or "20~25, 30~35" would lose both. */
const GFM: [typeof remarkGfm, GfmOptions] = [remarkGfm, { singleTilde: false }];
/** Names of emojis that begin or end a word. Those inside of "std::thread::spawn" are none. */
const SHORTCODES = /(?<![\w:])(?::[-+\w]+:)+|(?::[-+\w]+:)+(?![\w:])/g;

interface Props {
  text: string;
  /** Changes the syntax tree before it is shown. Keep it the same between renders. */
  transform?: (tree: Root) => void;
  /** Shows only the words, for a preview. */
  plain?: boolean;
}

/** Put it into an element with the class "markdown". */
export const Markdown = memo(function Markdown({ text, transform, plain }: Props) {
  if (isTooIntricate(text)) return <span className="as-typed">{text}</span>;
  // Link decides which addresses are safe.
  const options: Options = plain
    ? { allowedElements: [], unwrapDisallowed: true }
    : { components: COMPONENTS, rehypePlugins: [highlight], urlTransform: (url) => url };
  const plugins: Options["remarkPlugins"] = [GFM, remarkChat, () => transform];
  return (
    <OrAsTyped text={text}>
      <ReactMarkdown remarkPlugins={plugins} {...options}>{text}</ReactMarkdown>
    </OrAsTyped>
  );
});

/** Replaces each text outside of code and links with the nodes that `split` returns. */
export function splitTexts(parent: Parents, split: (text: string) => PhrasingContent[]): void {
  parent.children = parent.children.flatMap((node): Nodes[] => {
    if (node.type === "text") return split(node.value);
    if ("children" in node && node.type !== "link") splitTexts(node, split);
    return [node];
  }) as typeof parent.children;
}

// Setting up the languages takes longer than highlighting a message, so all messages share them.
const highlighter = rehypeHighlight();
const highlight = () => highlighter;

/** Adapts Markdown to a chat, in which people expect to see all that they have typed. */
function remarkChat(this: { data(): object }) {
  const { micromarkExtensions } = this.data() as { micromarkExtensions: object[] };
  micromarkExtensions.push({ disable: { null: UNWANTED } });
  return (tree: Root, source: { toString(): string }) => {
    adapt(tree, source.toString());
    keepIndentation(tree, source.toString().split(/\r\n?|\n/));
    splitTexts(tree, (text) => text.replace(SHORTCODES, emojisFor).split(/(\n)/).map((value) => (
      value === "\n" ? { type: "break" } : { type: "text", value })));
  };
}

function emojisFor(shortcodes: string): string {
  return shortcodes.replace(/:([^:]+):/g, (typed, name: string) => (
    Object.hasOwn(nameToEmoji, name) ? nameToEmoji[name] ?? typed : typed));
}

function adapt(parent: Parents, source: string): void {
  parent.children = parent.children.flatMap((node): Nodes[] => {
    const typed = source.slice(node.position?.start.offset, node.position?.end.offset);
    if (wouldLoseText(node)) return [{ type: "paragraph", children: [{ type: "text", value: typed }] }];
    if (isProduct(node, source)) return [{ type: "text", value: typed }];
    if (node.type === "listItem" && parent.type === "list") keepNumber(node, parent, typed);
    if (node.type === "image" && parent.type === "link") return [{ type: "text", value: node.alt || node.url }];
    if (node.type === "image") return [link(node.url, node.alt || node.url)];
    if (node.type === "code") node.data = { hProperties: { title: [node.lang, node.meta].join(" ").trim() } };
    if (node.type === "link" && node.url === typed) {
      // In Chinese and Japanese, no space follows an address.
      const [url = "", ...rest] = typed.split(/([、。，！？（）「」])/);
      return [link(url, url), { type: "text", value: rest.join("") }];
    }
    if (node.type === "link" && node.children.length === 0) return [link(node.url, node.url)];
    if ("children" in node) adapt(node, source);
    return [node];
  }) as typeof parent.children;
}

/** Markdown drops the spaces before a line, which pasted code or YAML needs. */
function keepIndentation(tree: Root, lines: string[]): void {
  const indentation = (line: number): PhrasingContent[] => {
    const [value] = /^[ \t]+/.exec(lines[line - 1] ?? "") ?? [];
    if (!value) return [];
    // The empty text comes first, because the first text after a line break is trimmed.
    const hChildren = ["", value].map((value) => ({ type: "text" as const, value }));
    return [{ type: "emphasis", children: [], data: { hName: "span", hProperties: { className: ["as-typed"] }, hChildren } }];
  };
  const withIndentation = (node: PhrasingContent): PhrasingContent[] => {
    if (node.type !== "text" || !node.position) return [node];
    const first = node.position.start.line;
    return node.value.split("\n").flatMap((value, i): PhrasingContent[] => (
      i === 0 ? [{ type: "text", value }] : [{ type: "break" }, ...indentation(first + i), { type: "text", value }]));
  };
  for (const node of tree.children) {
    if (node.type !== "paragraph" || !node.position) continue;
    node.children = [...indentation(node.position.start.line), ...node.children.flatMap(withIndentation)];
  }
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

/** Only links into this page stay in its tab. The title reveals where a link leads. */
function Link({ href = "", children }: ComponentProps<"a">) {
  if (!/^(https?:\/\/|mailto:)/i.test(href)) return <>{children}{href && href !== children && ` (${href})`}</>;
  const isHere = href.startsWith(`${location.origin}${location.pathname}#`);
  return <a href={href} title={href} target={isHere ? undefined : "_blank"} rel="noreferrer">{children}</a>;
}

function CodeBlock({ label, children }: { label: string; children: ReactNode }) {
  const code = useRef<HTMLPreElement>(null);
  const [action, setAction] = useState("Copy");

  async function copy() {
    if (!code.current) return;
    try {
      await navigator.clipboard.writeText(code.current.textContent);
      setAction("Copied");
    } catch {
      getSelection()?.selectAllChildren(code.current); // Pages without HTTPS have no clipboard.
      setAction("Selected");
    }
    setTimeout(() => setAction("Copy"), 2_000);
  }

  return (
    <div className="code" dir="ltr">
      {label && <small>{label}</small>}
      <button type="button" aria-label={`${action}: code`} data-action={action} onClick={() => void copy()} />
      <pre ref={code}>{children}</pre>
    </div>
  );
}

/** Shows the text itself if it can't be parsed, so that one message never breaks the page. */
class OrAsTyped extends Component<{ text: string; children: ReactNode }, { failed: boolean }> {
  override state = { failed: false };

  static getDerivedStateFromError() {
    return { failed: true };
  }

  override componentDidUpdate(before: { text: string }) {
    if (this.state.failed && before.text !== this.props.text) this.setState({ failed: false });
  }

  override render() {
    return this.state.failed ? <span className="as-typed">{this.props.text}</span> : this.props.children;
  }
}
