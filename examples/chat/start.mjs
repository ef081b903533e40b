// Starts three gateways, the backend and the page. Ctrl-C stops them.
//
//   DATABASE_URL=postgres://…   keep the messages in this database, instead of in memory
//   HOST=192.168.1.2            serve other devices, such as a phone
//   STARLING=/path/starling     the program that runs the gateways

import { spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";

const { DATABASE_URL, HOST = "127.0.0.1", STARLING = "../../bin/starling" } = process.env;

/** Writes a secret for the gateways. cluster.yaml refers to it by its name and key. */
function secret(name, key, value) {
  mkdirSync(`secrets/${name}`, { recursive: true });
  writeFileSync(`secrets/${name}/${key}`, value, { mode: 0o600 });
}

if (!existsSync("secrets")) {
  secret("chat-jwt", "key", randomBytes(32).toString("hex"));
  secret("chat-api", "keys", `backend ${randomBytes(32).toString("hex")}\n`);
}
const gateways = [
  "up", "cluster.yaml", "--plain", "--secrets", "secrets", "--listen", `${HOST}:8080`,
  "--allowed-origins", `http://${HOST}:5173,http://localhost:5173`,
];
if (DATABASE_URL) {
  secret("chat-db", "uri", DATABASE_URL);
  gateways.push("--set", "storage.postgres.urlSecretRef={name: chat-db, key: uri}");
  gateways.push("--set", 'history.rules=[{channels: ["chat:*"], keep: 8760h}]');
}

const env = { ...process.env, HOST, VITE_STARLING_URL: `ws://${HOST}:8080/ws` };
const children = [];
let stopped = false;

function stop() {
  stopped = true;
  for (const child of children) child.kill("SIGINT");
}

function start(program, args) {
  const child = spawn(program, args, { stdio: "inherit", env });
  children.push(child);
  child.on("error", (error) => { console.error(error.message); process.exitCode = 1; stop(); });
  child.on("exit", (code) => { process.exitCode ||= code ?? 0; stop(); });
}

process.on("SIGINT", stop).on("SIGTERM", stop);
start(STARLING, gateways);
start(process.execPath, ["--import", "tsx", "server.ts"]);
// The page stays blank if it loads before the backend answers.
while (!stopped && !await fetch(`http://${HOST}:3001/api/session`).then(() => true, () => false)) await sleep(50);
if (!stopped) start(process.execPath, ["node_modules/vite/bin/vite.js", "--host", HOST]);
