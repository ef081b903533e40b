// Builds dist/ (the npm package), build/ (separate modules for unit tests) and, with --demo, the
// copies in the demo page. Then it also fails if a minified bundle is too large. An installation
// from Git must not, and sizes depend on the version of Node.

import { execFileSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { fileURLToPath } from "node:url";
import { gzipSync } from "node:zlib";
import { build } from "esbuild";
import { define } from "./build-id.mjs";

/** The minified bundles, and their largest sizes when gzipped. */
const MINIFIED = {
  "starling.min.js": { from: "index.ts", max: 15_400 },
  "starling-messages.min.js": { from: "messages.ts", max: 18_700 },
};
const root = new URL("../", import.meta.url);
const path = (name) => fileURLToPath(new URL(name, root));
const DEMO = "../../gateway/ops/demo/assets/";
const isForDemo = process.argv.includes("--demo");

const common = { target: "es2022", logLevel: "warning", absWorkingDir: path("."), define };
const bundled = {
  ...common, bundle: true, sourcemap: true,
  // ai-sdk must share the context of the hooks.
  external: ["ai", "react", "vue", "./react.js"],
  entryPoints: [
    "ai", "ai-sdk", "backend", "blocks", "files", "inbox", "index", "indexeddb", "memberships", "mentions", "messages", "push",
    "react", "reports", "search", "sharing", "sse", "vue",
  ].map((name) => `src/${name}.ts`),
};

for (const dir of ["dist", "build"]) rmSync(path(dir), { recursive: true, force: true });
await build({ ...bundled, format: "esm", outdir: "dist/esm" });
await build({ ...bundled, format: "cjs", outdir: "dist/cjs" });
await build({ ...common, format: "esm", entryPoints: ["src/**/*.ts"], outdir: "build" });
for (const [name, { from }] of Object.entries(MINIFIED)) {
  await build({
    ...common, bundle: true, minify: true, mangleProps: /^_/, format: "esm",
    entryPoints: [`src/${from}`], outfile: `dist/${name}`,
  });
}

execFileSync(process.execPath, [
  path("node_modules/typescript/bin/tsc"), "-p", path("tsconfig.json"),
  "--noEmit", "false", "--emitDeclarationOnly", "--outDir", path("dist/esm"),
], { stdio: "inherit" });
// Each format needs its own declarations, since TypeScript looks at the package.json next to them.
for (const name of readdirSync(path("dist/esm"), { recursive: true }).filter((file) => file.endsWith(".d.ts"))) {
  // Vue's types for reactive objects drop private fields, and would not fit otherwise.
  const types = readFileSync(path(`dist/esm/${name}`), "utf8").replace(/^ *#private;\n/gm, "");
  mkdirSync(dirname(path(`dist/cjs/${name}`)), { recursive: true });
  for (const format of ["esm", "cjs"]) writeFileSync(path(`dist/${format}/${name}`), types);
}
writeFileSync(path("dist/cjs/package.json"), '{"type":"commonjs"}\n');

for (const [name, { max }] of Object.entries(MINIFIED)) {
  const minified = readFileSync(path(`dist/${name}`));
  if (isForDemo) {
    const banner = "// Built from client/js by make js: do not edit.\n";
    writeFileSync(path(DEMO + name.replace(".min", "")), `${banner}${minified}`);
  }
  const size = gzipSync(minified, { level: 9 }).length;
  console.log(`${name}: ${minified.length} bytes, ${size} gzipped, of ${max} allowed`);
  if (isForDemo && size > max) {
    console.error(`error: ${name} is ${size - max} bytes too large`);
    process.exitCode = 1;
  }
}
