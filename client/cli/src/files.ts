import { readFileSync, statSync } from "node:fs";

/** The limit that gateways have for manifests and secrets. */
const MAX_BYTES = 1 << 20;

/** Returns the content of a small file, which is empty if the file is missing. */
export function read(file: string): Buffer {
  const stat = statSync(file, { throwIfNoEntry: false });
  if (!stat) return Buffer.alloc(0);
  if (!stat.isFile()) throw new Error(`${file}: must be a regular file`);
  if (stat.size > MAX_BYTES) throw new Error(`${file} is over the limit of ${MAX_BYTES} bytes`);
  return readFileSync(file);
}

/** Returns what to append to a text so that it ends with more lines, with the line breaks that it uses. */
export function continuation(text: string, lines: string[]): string {
  if (lines.length === 0) return "";
  const newline = text.includes("\r\n") ? "\r\n" : "\n";
  return (text === "" || text.endsWith("\n") ? "" : newline) + lines.join(newline) + newline;
}
