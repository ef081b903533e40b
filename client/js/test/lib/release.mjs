// The code of the latest release, from the Git history.

import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";

const ROOT = fileURLToPath(new URL("../../../../", import.meta.url));
const run = (program, ...args) => execFileSync(program, args, { cwd: ROOT, encoding: "utf8", stdio: "pipe" });

const RELEASE = run("bash", "-c", ". hack/lib.sh && previous_release").trim();

function hasRelease() {
  try {
    run("git", "cat-file", "-e", RELEASE);
    return true;
  } catch {
    return false;
  }
}

/** The options of a test that needs the release. In CI, such a test fails without it. */
export const NEEDS_RELEASE = { skip: process.env.CI !== "true" && !hasRelease() && "needs the Git history" };

/** Returns a committed file. */
export const releasedFile = (path) => run("git", "show", `${RELEASE}:${path}`);

/** Returns the release's starling.min.js, of which the demo has a copy. Its internal names are mangled. */
export const releasedMinified = () => releasedFile("gateway/ops/demo/assets/starling.js");

/** Returns some entry points of the release's client as one module, as an app would bundle them. */
export async function releasedBundle(...entries) {
  const folder = mkdtempSync(join(tmpdir(), "starling-release-"));
  try {
    run("bash", "-c", 'git archive "$0:client/js/src" | tar -x -C "$1"', RELEASE, folder);
    const stdin = { contents: entries.map((name) => `export * from "./${name}.ts";`).join(""), resolveDir: folder };
    const define = { STARLING_BUILD: '"released"' };
    const options = { stdin, define, bundle: true, format: "esm", target: "es2022", write: false };
    return (await build(options)).outputFiles[0].text;
  } finally {
    rmSync(folder, { recursive: true });
  }
}
