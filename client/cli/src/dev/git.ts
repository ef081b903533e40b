// Keeps secrets and data out of Git. The folder need not be a repository yet, nor Git installed.

import { spawnSync } from "node:child_process";
import { appendFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { continuation, read } from "../files.js";

/** Returns the file for secrets. Some apps commit .env, and in Python, it may be a folder. */
export function secretsFile(): string {
  const file = [".env", ".env.local"].find((name) => (
    statSync(name, { throwIfNoEntry: false })?.isFile() !== false && !git("ls-files", "--error-unmatch", name)));
  if (!file) {
    throw new Error(".env or .env.local must be a file that Git does not track, because it gets secrets: " +
      'run "git rm --cached .env.local"');
  }
  return file;
}

/** Makes Git ignore a file and an existing folder. Returns the lines that it has added to .gitignore. */
export function ignore(file: string, folder: string): string[] {
  writeFileSync(join(folder, ".gitignore"), "*\n"); // takes precedence over all other rules
  const text = read(".gitignore").toString();
  if (text.includes("\0")) return []; // Git can't read UTF-16
  const lines = text.split(/\r?\n/);
  const afterExceptions = lines.slice(lines.findLastIndex((line) => line.startsWith("!")) + 1);
  const missing = [file, `${folder}/`].filter((path) => !afterExceptions.includes(path) && !isIgnored(path));
  if (missing.length > 0) appendFileSync(".gitignore", continuation(text, missing));
  return missing;
}

/** Returns a warning for each path that Git would still commit after {@link ignore}. */
export function exposures(file: string, folder: string): string[] {
  const warnings: string[] = [];
  if (git("rev-parse") ? !isIgnored(file) : read(".gitignore").includes(0)) {
    warnings.push(`Git does not ignore ${file}, which has secrets: .gitignore must be saved as UTF-8, and be no link`);
  }
  if (git("ls-files", "--error-unmatch", folder)) {
    warnings.push(`Git tracks files in ${folder}, which has your database: run "git rm -r --cached -f ${folder}"`);
  }
  return warnings;
}

function isIgnored(path: string): boolean {
  // With a slash at its end, a path would match an empty line that ends with CRLF.
  return git("check-ignore", "--no-index", path.replace(/\/$/, ""));
}

function git(...args: string[]): boolean {
  return spawnSync("git", args, { stdio: "ignore" }).status === 0;
}
