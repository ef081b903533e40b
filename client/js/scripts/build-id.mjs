// Identifies the client's code by a hash of its sources. Packages that are installed from two commits can have the
// same version in package.json.

import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";

const SOURCES = new URL("../src/", import.meta.url);

const hash = createHash("sha256");
const paths = readdirSync(SOURCES, { recursive: true }).map((path) => path.replaceAll("\\", "/"));
for (const path of paths.filter((one) => one.endsWith(".ts")).sort()) hash.update(readFileSync(new URL(path, SOURCES)));

/** The option `define` of esbuild, for everything that bundles the client's sources. */
export const define = { STARLING_BUILD: JSON.stringify(hash.digest("base64url").slice(0, 10)) };
