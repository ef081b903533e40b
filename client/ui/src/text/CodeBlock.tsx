import { type ReactNode, useEffect, useRef, useState } from "react";
import { IconButton } from "../parts/Icon.js";
import { useLabels } from "../state/context.js";

/** Highlighting longer code could block the page. */
const MAX_HIGHLIGHTED = 4_000;
const COPIED_MS = 2_000;

/** `label` begins with the name of the language, if there is one. */
export function CodeBlock({ code, label }: { code: string; label: string }) {
  const labels = useLabels();
  const pre = useRef<HTMLPreElement>(null);
  const [isCopied, setCopied] = useState(false);
  const [colored, setColored] = useState<{ code: string; nodes: ReactNode }>();

  useEffect(() => {
    const [language] = label.toLowerCase().split(" ");
    if (!language || code.length > MAX_HIGHLIGHTED) return undefined;
    let isCurrent = true;
    // If it can't be loaded, the code has no colours.
    import("./highlight.js").then(({ highlight }) => highlight(language, code))
      .then((nodes) => isCurrent && setColored({ code, nodes }), () => {});
    return () => {
      isCurrent = false;
    };
  }, [code, label]);

  async function copy() {
    try {
      await navigator.clipboard.writeText(code);
      setCopied(true);
      setTimeout(() => setCopied(false), COPIED_MS);
    } catch {
      if (pre.current) getSelection()?.selectAllChildren(pre.current); // Pages without HTTPS have no clipboard.
    }
  }

  // Code that grows keeps its colours.
  const done = colored && code.startsWith(colored.code) ? colored : undefined;
  return (
    <div className="st-code" dir="ltr">
      {label && <div className="st-language">{label}</div>}
      <pre ref={pre} className="st-pre" tabIndex={0}>{done?.nodes}{code.slice(done?.code.length)}</pre>
      <IconButton
        icon={isCopied ? "check" : "copy"} label={isCopied ? labels.copied : labels.copyCode}
        onClick={() => void copy()}
      />
    </div>
  );
}
