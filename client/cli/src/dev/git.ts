// Keeps secrets and data out of Git. The folder need not be a repository yet, nor Git installed.

import { spawnSync } from "node:child_process";
import { appendFileSync, statSync } from "node:fs";
import { continuation, read } from "../files.js";

/** Returns the file for secrets. Some apps commit .env, and in Python, it may be a folder. */
export function secretsFile(): string {
  const file = [".env", ".env.local"].find((name) => (
    statSync(name, { throwIfNoEntry: false })?.isFile() !== false && !git("ls-files", "--error-unmatch", name)));
  if (!file) throw new Error(".env or .env.local must be a file that Git does not track, because it gets secrets");
  return file;
}

/** Adds the paths to .gitignore that are not ignored yet, and returns them. */
export function ignore(paths: string[]): string[] {
  const text = read(".gitignore").toString();
  const isIgnored = git("rev-parse")
    ? (path: string) => git("check-ignore", path)
    : (path: string) => text.split(/\r?\n/).includes(path);
  const missing = paths.filter((path) => !isIgnored(path));
  if (missing.length > 0) appendFileSync(".gitignore", continuation(text, missing));
  return missing;
}

function git(...args: string[]): boolean {
  return spawnSync("git", args, { stdio: "ignore" }).status === 0;
}
