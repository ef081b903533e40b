import { type ReactNode, useRef, useState } from "react";
import { IconButton } from "../parts/Icon.js";
import { useLabels } from "../state/context.js";
import type { Token } from "./colors.js";

const COPIED_MS = 2_000;

export function CodeBlock({ code, language, tokens }: { code: string; language: string; tokens: readonly Token[] }) {
  const labels = useLabels();
  const pre = useRef<HTMLPreElement>(null);
  const [isCopied, setCopied] = useState(false);

  async function copy() {
    try {
      await navigator.clipboard.writeText(code);
      setCopied(true);
      setTimeout(() => setCopied(false), COPIED_MS);
    } catch {
      if (pre.current) getSelection()?.selectAllChildren(pre.current); // Pages without HTTPS have no clipboard.
    }
  }

  const colored = tokens.flatMap(({ kind, start, end }, i): ReactNode[] => [
    code.slice(tokens[i - 1]?.end ?? 0, start),
    <span key={i} className={`st-hl-${kind}`}>{code.slice(start, end)}</span>,
  ]);
  return (
    <div className="st-code" dir="ltr">
      {language && <div className="st-language" translate="no">{language}</div>}
      <pre ref={pre} className="st-pre" tabIndex={0} translate="no">{colored}{code.slice(tokens.at(-1)?.end)}</pre>
      <IconButton
        icon={isCopied ? "check" : "copy"} label={isCopied ? labels.copied : labels.copyCode}
        onClick={() => void copy()}
      />
    </div>
  );
}
