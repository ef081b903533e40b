// PostgreSQL without installing it: PGlite, with its data in a folder. It is meant for development.

import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { Worker } from "node:worker_threads";
import { parse } from "dotenv";
import { messageOf } from "../errors.js";
import { read } from "../files.js";
import { lock } from "../lock.js";
import { freePort, HOST, isFree } from "../ports.js";
import type { Settings } from "./worker.js";

const CLOSE_MS = 10_000;

export interface Database {
  /** It has a random port and password, which stay the same for a folder. */
  url: string;
  /** Waits up to 10 s for an open transaction or a running statement, and then closes the files. */
  close(): Promise<void>;
}

/** Serves the database in a folder, on loopback. If the database crashes, the process exits. */
export async function startDatabase(folder: string): Promise<Database> {
  const unlock = await lock(folder);
  try {
    const settings = await settingsOf(folder);
    // PGlite crashes if it overflows the stack, and that of the main thread is too small for deep JSON.
    const worker = new Worker(new URL("worker.js", import.meta.url), {
      workerData: settings, execArgv: [], resourceLimits: { stackSizeMb: 64 },
    });
    await once(worker, "message").catch((cause: unknown) => {
      throw new Error(`cannot open the database: ${messageOf(cause)}. To start anew, delete ${folder}`, { cause });
    });
    worker.on("exit", crash);
    const login = `postgres:${encodeURIComponent(settings.password)}`;
    return {
      url: `postgres://${login}@${HOST}:${settings.port}/postgres?sslmode=disable`,
      async close() {
        // Its exit can be reported together with its answer, before the code below goes on.
        worker.off("exit", crash).postMessage("close");
        // Otherwise, the next start recovers as after a crash.
        await once(worker, "message", { signal: AbortSignal.timeout(CLOSE_MS) }).catch(() => {
          console.error(`database: ended a transaction that still ran after ${CLOSE_MS} ms`);
        });
        await worker.terminate();
        unlock();
      },
    };
  } catch (error) {
    unlock();
    throw error;
  }
}

function crash(): never {
  console.error("error: PostgreSQL has ended the embedded database's only session. Start again: the data is kept");
  process.exit(1);
}

async function settingsOf(folder: string): Promise<Settings> {
  // Development servers such as Vite serve all files of a project, except those with this name.
  const file = join(folder, ".env");
  const saved = parse(read(file));
  const port = Number(saved.PORT || await freePort());
  const password = saved.PASSWORD || randomBytes(16).toString("hex");
  if (!saved.PORT || !saved.PASSWORD) writeFileSync(file, `PORT=${port}\nPASSWORD=${password}\n`, { mode: 0o600 });
  if (!Number.isInteger(port) || port < 1 || port > 65535) {
    throw new Error(`${file}: PORT must be 1 to 65535, not ${saved.PORT}`);
  }
  if (!await isFree(port)) {
    throw new Error(`the database's port ${port} is already in use: stop the other program, or change PORT in ${file}`);
  }
  return { folder: join(folder, "postgres"), port, password };
}
