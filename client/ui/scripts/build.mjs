// Builds dist/, the npm package. Modules stay separate, so that an app only bundles what it uses.
// With --gateway, it also builds the files that gateways serve.

import { execFileSync } from "node:child_process";
import { rmSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { buildElements } from "./elements.mjs";

const SERVED = "../../gateway/edge/elements/assets";

process.chdir(fileURLToPath(new URL("../", import.meta.url)));

rmSync("dist", { recursive: true, force: true });
await build({
  absWorkingDir: process.cwd(), entryPoints: ["src/**/*.ts", "src/**/*.tsx"], outdir: "dist", target: "es2022",
});
rmSync("dist/elements", { recursive: true });
await buildElements("dist/elements", { isServed: false });
if (process.argv.includes("--gateway")) {
  rmSync(SERVED, { recursive: true, force: true });
  await buildElements(SERVED, { isServed: true });
}
await build({
  absWorkingDir: process.cwd(), entryPoints: ["src/styles/index.css"], outfile: "dist/styles.css", bundle: true,
  supported: { nesting: false },
});
writeFileSync("dist/styles.d.ts", "export {};\n");
execFileSync(process.execPath, ["node_modules/typescript/bin/tsc", "--emitDeclarationOnly"], { stdio: "inherit" });
