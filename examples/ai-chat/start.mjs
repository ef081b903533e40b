// Builds the page, and starts a database, three gateways and the backend. Ctrl-C stops them.
//
//   AI_GATEWAY_API_KEY=…      use a real model
//   DATA=/path/folder         where the chats and the keys are kept (default: data)
//   HOST=192.168.1.2          serve other devices, such as a phone
//   STARLING=/path/starling   the program that runs the gateways

import { execFileSync, spawn } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseEnv } from "node:util";
import { startDatabase } from "@starling/cli/database";
import { buildSync } from "esbuild";

const { DATA = "data", HOST = "127.0.0.1", STARLING = "../../bin/starling" } = process.env;

buildSync({
  entryPoints: ["src/index.html", "src/style.css", "src/main.tsx"], outdir: "dist", loader: { ".html": "copy" },
  bundle: true, format: "esm", minify: true, sourcemap: true,
  // @starling/client is a link into this repository, where it has copies of these for its tests.
  alias: { ai: "ai", react: "react" },
});

// Accounts depend on the keys, so these last as long as the chats.
const keys = join(DATA, ".env");
if (!existsSync(keys)) {
  mkdirSync(DATA, { recursive: true });
  writeFileSync(keys, execFileSync(STARLING, ["init", "-"], { input: readFileSync("cluster.yaml") }), { mode: 0o600 });
}
const secrets = parseEnv(readFileSync(keys, "utf8"));
const database = await startDatabase(join(DATA, "database"));

const running = new Set();
let stopped = false;

function stop() {
  if (!stopped) for (const child of running) child.kill("SIGINT");
  stopped = true;
}

/** Starts a program, and again after `kill -9`. If it ends in another way, so do the others. */
function start(program, args, env) {
  const child = spawn(program, args, { stdio: "inherit", env: { ...process.env, ...env } });
  running.add(child);
  child.on("error", (error) => console.error(`error: ${error.message}`)).on("close", (code, signal) => {
    running.delete(child);
    if (signal === "SIGKILL" && !stopped) return start(program, args, env);
    process.exitCode ||= code ? 1 : 0;
    stop();
    if (running.size === 0) void database.close(); // last, so that the gateways can store everything
  });
}

process.on("SIGINT", stop).on("SIGTERM", stop);
start(STARLING, [
  "up", "cluster.yaml", "--plain", "--secrets-from-env", "--listen", `${HOST}:8080`,
  "--allowed-origins", `http://${HOST}:3000,http://localhost:3000`,
], { ...secrets, DATABASE_URL: database.url });
start(process.execPath, ["server.ts"], {
  HOST, STARLING_URL: `http://${HOST}:8080`, ...secrets,
});
