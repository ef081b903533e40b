// Starts a database, three gateways, the backend and the page. Ctrl-C stops them.
//
//   DATABASE_URL=postgres://…   use this database instead of PGlite
//   DATA=/path/folder           where PGlite keeps its data (default: data)
//   HOST=192.168.1.2            serve other devices, such as a phone
//   STARLING=/path/starling     the program that runs the gateways

import { execFileSync, spawn } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { userInfo } from "node:os";
import { resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parseEnv } from "node:util";
import { startDatabase } from "@starling/cli/database";
import { Backend } from "@starling/client/backend";

const program = existsSync("../../client/cli") ? "../../bin/starling" : "node_modules/.bin/starling";
const { DATABASE_URL, DATA = "data", HOST = "127.0.0.1", STARLING = program } = process.env;

const running = [];
let stopped = false;

function stop() {
  if (!stopped) for (const { child } of running) child.kill("SIGINT");
  stopped = true;
}

function fail(error) {
  console.error(`error: ${error.message}`);
  process.exitCode = 1;
  stop();
}

/** Starts a program. When it ends, so do the others. */
function start(program, args, env, input) {
  if (stopped) return;
  const child = spawn(program, args, { stdio: [input ? "pipe" : "inherit", "inherit", "inherit"], env });
  child.stdin?.on("error", () => {}).end(input);
  const ended = new Promise((done) => child.on("error", fail).on("close", done));
  running.push({ child, ended: ended.then((code) => { process.exitCode ||= code ?? 0; stop(); }) });
}

async function until(condition) {
  while (!await condition()) {
    if (stopped) return;
    await sleep(100);
  }
}

async function run(databaseUrl) {
  // Writes the secrets that cluster.yaml refers to into .env, unless they are there.
  execFileSync(STARLING, ["init"], { stdio: ["ignore", "ignore", "inherit"] });
  const env = {
    // With a URL such as postgres:///chat, the backend must connect as psql and the gateways do.
    PGHOST: ["/var/run/postgresql", "/tmp"].find((folder) => existsSync(folder)),
    PGUSER: userInfo().username,
    ...process.env,
    ...parseEnv(readFileSync(".env", "utf8")),
    HOST,
    DATABASE_URL: databaseUrl,
    STARLING_URL: `http://${HOST}:8080`,
    VITE_STARLING_URL: `ws://${HOST}:8080/ws`,
  };

  start(STARLING, [
    "up", "--file", "-", "--plain", "--secrets-from-env", "--listen", `${HOST}:8080`,
    "--allowed-origins", `http://${HOST}:5173,http://localhost:5173`,
  ], env, readFileSync("cluster.yaml", "utf8").replaceAll("127.0.0.1:3001", `${HOST}:3001`));

  // The backend uses the tables that gateways create. They have done so when they can read messages.
  const starling = new Backend({ url: env.STARLING_URL, key: env.STARLING_KEY, retries: 0 });
  await until(() => starling.history("chat:general").then(() => true, (error) => !error.temporary));
  start(process.execPath, ["server.ts"], env);

  // The page stays blank if it loads before the backend answers.
  await until(() => fetch(`http://${HOST}:3001/api/session`).then(() => true, () => false));
  start(process.execPath, ["node_modules/vite/bin/vite.js", "--host", HOST], env);
}

// If the database crashes this process, the others must not keep their ports.
process.on("SIGINT", stop).on("SIGTERM", stop).on("exit", stop);
let database;
try {
  if (!DATABASE_URL) {
    database = await startDatabase(DATA);
    console.log(`The database is in ${resolve(DATA)}, and at ${database.url}`);
  }
  await run(DATABASE_URL || database.url);
} catch (error) {
  fail(error);
}
// Gateways store their last messages while they stop.
await Promise.all(running.map(({ ended }) => ended));
await database?.close();
