// Writes, checks and watches the manifest. Only the program knows its format.

import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parse } from "dotenv";
import { read } from "../files.js";
import { LESS_GC } from "../program.js";
import type { Options } from "./options.js";

/** It is not DATABASE_URL, which belongs to the app, and may name production. */
export const DATABASE_VARIABLE = "STARLING_DATABASE_URL";

/** Writes the manifest of `starling init`, with private rooms. */
export function writeManifest(program: string, { file, checks, webhook }: Options): void {
  const folder = mkdtempSync(join(tmpdir(), "starling-init-"));
  try {
    const draft = join(folder, "cluster.yaml");
    const flags = [...checks ? ["--checks", checks] : [], ...webhook ? ["--webhook", webhook] : []];
    init(program, file, [draft, "--database", "postgres://localhost/chat", ...flags]);
    writeFileSync(file, read(draft).toString().replace("DATABASE_URL", DATABASE_VARIABLE), { flag: "wx" });
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Returns random values for a manifest's secrets. Throws if it is invalid. */
export function newSecrets(program: string, file: string, manifest: Buffer): Record<string, string> {
  return parse(init(program, file, ["-"], manifest));
}

/** Runs `starling init`. Its errors name the user's file instead of the first argument. */
function init(program: string, file: string, args: string[], input?: Buffer): string {
  const env = { ...LESS_GC, ...process.env };
  const { status, stdout, stderr, error } = spawnSync(program, ["init", ...args], { input, env, encoding: "utf8" });
  if (error) throw error;
  if (status !== 0) throw new Error(stderr.trim().replace("starling: ", "").replace(`${args[0]}:`, `${file}:`));
  return stdout;
}

/**
 * Returns a function to poll. It reports a change of the files once they have stayed the same for two
 * calls, because editors save in several steps. Unlike fs.watch, this works in WSL's and Docker's mounts.
 */
export function watch(files: string[]): () => boolean {
  const version = (): string => files.map((file) => statSync(file, { throwIfNoEntry: false })?.ctimeMs).join();
  let reported = version();
  let previous = reported;
  return () => {
    const current = version();
    const hasChanged = current === previous && current !== reported;
    previous = current;
    if (hasChanged) reported = current;
    return hasChanged;
  };
}
