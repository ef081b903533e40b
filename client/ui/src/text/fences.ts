// The three backticks around a block of code. Markdown wants them on lines of their own, and people type them anywhere.

import { hasColors } from "./colors.js";

const FENCE = /^( {0,3})(`{3,}|~{3,})(.*)/s;
/** A line with one row of backticks, and what is before and behind that. */
const TICKS = /^((?:`{0,2}[^`])*?)(`{3,})(?!`)((?:`{0,2}[^`])*`{0,2})$/;
/** The signs of lists and quotes, behind which a block can begin. */
const SIGNS = /^[\s>*\d.)-]*$/;
/** Languages without colours. Any other word behind a fence is code. */
const OTHERS = new Set(
  `asm astro bat batch clojure cmake csv erlang fortran groovy haskell hcl http jinja julia latex log markdown math
  matlab md mermaid nginx nix ocaml output plain plaintext properties protobuf ps1 regex sass solidity terraform tex
  text tsv txt vb vba zig`.split(/\s+/),
);

export const isLanguage = (name: string) => hasColors(name) || OTHERS.has(name.toLowerCase());

export function fenceAt(lines: readonly string[], at: number) {
  const [, indent = "", marks = "", rest = ""] = FENCE.exec(lines[at] ?? "") ?? [];
  const isFence = marks && !rest.includes(marks.charAt(0)) && at + 1 < lines.length;
  return isFence ? { indent: indent.length, marks, rest } : undefined;
}

export const closes = (line: string, marks: string) => /^ {0,3}(`+|~+)\s*$/.exec(line)?.[1]?.startsWith(marks);

function ticksIn(line: string) {
  const [, before = "", marks, after = ""] = (line.includes("```") && TICKS.exec(line)) || [];
  return marks ? { before, marks, after } : undefined;
}

/** Reports whether backticks beside a text end a block. Code can have some, too. `left` lines below have more. */
function ends(before: string, after: string, left: number): boolean {
  if (left === 0) return !/^["']/.test(after) && !isLanguage(after);
  const isInSentence = /\S\s+$/.test(before.slice(-8)) && /\S/.test(after);
  return left % 2 === 0 && /^(?:$|[\s.,!?])/.test(after) && !isInSentence;
}

/** Returns the lines with a break between each fence and the text beside it. */
export function withFencesApart(lines: readonly string[]): string[] {
  const all = lines.map(ticksIn);
  let left = all.filter(Boolean).length;
  /** The fence of the block that the line is in. */
  let open: string | undefined;
  return lines.flatMap((line, at) => {
    const { before = "", marks, after = "" } = all[at] ?? {};
    if (marks) left -= 1;
    if (open) {
      const isEnd = marks?.startsWith(open) && ends(before, after, left);
      if (closes(line.trimStart(), open) && (isEnd || closes(line, open))) open = undefined;
      else if (marks && isEnd) {
        open = undefined;
        const fence = before.trim() ? [before, `${/^ */.exec(before)?.[0].slice(0, 3)}${marks}`] : [before + marks];
        return after.trim() ? [...fence, after.trimStart()] : fence;
      }
      return line;
    }
    if (/^\s*>/.test(line)) return line; // A quote has its own turn.
    open = fenceAt(lines, at)?.marks;
    if (open || !marks || left % 2 === 0 || /^\s+\S|`/.test(after)) return line;
    open = marks;
    return SIGNS.test(before) ? line : [before.trimEnd(), marks + after];
  });
}
