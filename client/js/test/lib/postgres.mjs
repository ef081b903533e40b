// A private PostgreSQL server.

import { execFileSync, spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { chownSync, existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { until } from "./until.mjs";

const DEBIAN = "/usr/lib/postgresql";
const programs = [
  process.env.POSTGRES_BIN, ...process.env.PATH.split(delimiter),
  ...(existsSync(DEBIAN) ? readdirSync(DEBIAN) : []).map((version) => join(DEBIAN, version, "bin")),
].find((folder) => folder && ["initdb", "pg_dump"].every((name) => existsSync(join(folder, name))));

/** Why to skip the tests that need it, if so. In CI, they fail instead. */
export const skip = !programs && process.env.CI !== "true" && "needs PostgreSQL";

/** Creates the folder "data". The result of initdb is cached, because it takes long. */
function createData(options) {
  const initdb = join(programs, "initdb");
  const args = ["data", "-U", "postgres", "-A", "trust", "-E", "UTF8", "-N", "--wal-segsize=1"];
  const locale = Object.entries(process.env).filter(([name]) => /^(LANG$|LC_|TZ$)/.test(name)).sort();
  const inputs = [initdb, execFileSync(initdb, ["--version"]), args, locale, process.getuid()];
  const cache = join(import.meta.dirname, "../../node_modules/.cache");
  const archive = join(cache, `postgres-${createHash("sha256").update(inputs.join()).digest("hex")}.tar`);
  if (existsSync(archive)) {
    execFileSync("tar", ["-xf", archive, "-C", options.cwd]);
    return;
  }
  execFileSync(initdb, args, options);
  mkdirSync(cache, { recursive: true });
  execFileSync("tar", ["-cf", `${archive}.${process.pid}`, "-C", options.cwd, "data"]);
  renameSync(`${archive}.${process.pid}`, archive);
}

/**
 * Resolves to the server's url, and functions that run one of its programs, crash it, start it again and stop it.
 * settings are like "wal_level=logical".
 */
export async function startPostgres(...settings) {
  const cwd = mkdtempSync(join(tmpdir(), "starling-postgres-"));
  // It refuses to run as root.
  const user = process.getuid() === 0 ? { uid: 65_534, gid: 65_534 } : {};
  if (user.uid) chownSync(cwd, user.uid, user.gid);
  const options = { ...user, cwd, stdio: "ignore" };
  createData(options);
  const args = ["-FD", "data", "-h", "", "-k", cwd, ...settings.map((setting) => `--${setting}`)];
  let server, ended;
  const start = () => {
    server = spawn(join(programs, "postgres"), args, options);
    ended = once(server, "exit");
    return until(() => existsSync(join(cwd, ".s.PGSQL.5432")), "PostgreSQL");
  };
  const crash = () => {
    server.kill("SIGQUIT");
    return ended;
  };
  process.on("exit", crash);
  await start();
  const stop = async () => {
    await crash();
    rmSync(cwd, { recursive: true, force: true, maxRetries: 5 });
  };
  const run = (name, ...args) => execFileSync(join(programs, name), args, { cwd });
  return { url: `postgres://postgres@/postgres?host=${cwd}`, run, crash, start, stop };
}
