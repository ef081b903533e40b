// Builds dist/.

import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { copyFileSync, existsSync, mkdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";

process.chdir(join(import.meta.dirname, ".."));

const script = "scripts/empty-database.mjs";
const inputs = createHash("sha256").update(readFileSync("package-lock.json")).update(readFileSync(script));
const cached = `build/${inputs.digest("hex")}.tgz`;
if (!existsSync(cached)) {
  mkdirSync("build", { recursive: true });
  execFileSync(process.execPath, ["--liftoff-only", script, cached], { stdio: "inherit", env: { TZ: "UTC" } });
}

rmSync("dist", { recursive: true, force: true });
execFileSync("node_modules/.bin/tsc", { stdio: "inherit" });
copyFileSync(cached, "dist/database/empty.tgz");
