// PostgreSQL without installing it: PGlite, with its data in a folder. It is meant for development.
//
// PGlite has one session, so connections take turns, as with a pooler in transaction mode. The
// package pglite-socket can't replace this file: version 0.3.4 mixes the statements of connections.

import { once } from "node:events";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { isMainThread, parentPort, Worker, workerData } from "node:worker_threads";
import { PGlite } from "@electric-sql/pglite";

/** How long a connection may keep the others waiting, in the middle of a transaction. */
const IDLE_MS = 10_000;
const PROTOCOL = 3;
const CANCEL_REQUEST = 80877102;

/** Serves the database in a folder on a free local port, without a password. */
export async function startDatabase(folder) {
  const unlock = lock(folder);
  // PGlite crashes if it overflows the stack, and that of the main thread is too small for deep JSON.
  const worker = new Worker(new URL(import.meta.url), {
    workerData: folder, execArgv: [], resourceLimits: { stackSizeMb: 64 },
  });
  const [url] = await once(worker, "message");
  return {
    url,
    async close() {
      worker.postMessage("close");
      await once(worker, "message");
      await worker.terminate();
      unlock();
    },
  };
}

if (!isMainThread) await run(workerData);

/** Runs in the worker. It posts its URL, and answers a message once the database is closed. */
async function run(folder) {
  const db = await PGlite.create(join(folder, "postgres"));

  let last = Promise.resolve();
  /** Waits for the session, and returns a function that passes it on. */
  async function turn() {
    const before = last;
    let release;
    last = new Promise((resolve) => { release = resolve; });
    await before;
    return release;
  }

  async function serve(socket) {
    let release;
    try {
      for await (const { type, message } of messagesOf(socket)) {
        socket.setTimeout(0);
        release ??= await turn();
        if (type === "P" || type === "Q") disarm(message);
        // PGlite reuses its buffer, so the answer needs a copy.
        await db.execProtocolRawStream(message, { onRawData: (data) => socket.write(Buffer.from(data)) });
        if (["startup", "S", "Q"].includes(type) && !db.isInTransaction()) {
          release();
          release = undefined;
        } else {
          socket.setTimeout(IDLE_MS);
        }
      }
    } catch (error) {
      if (!socket.destroyed) console.error("database:", error);
    } finally {
      socket.destroy();
      if (release) await db.exec("ROLLBACK").finally(release);
    }
  }

  const server = createServer({ noDelay: true }, (socket) => {
    socket.on("error", () => {}).on("timeout", () => {
      console.error(`database: ended a transaction that was idle for ${IDLE_MS} ms, because others wait for it`);
      socket.destroy();
    });
    void serve(socket);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  parentPort.postMessage(`postgres://postgres@127.0.0.1:${server.address().port}/postgres?sslmode=disable`);
  await once(parentPort, "message");
  server.close();
  await turn();
  await db.close();
  parentPort.postMessage("closed");
}

/**
 * Gateways limit idle transactions. When that limit expires, for example on a sleeping laptop,
 * PostgreSQL ends the session, and PGlite has no other. With a dot, the setting has no effect.
 */
function disarm(statement) {
  const at = statement.indexOf("set_config('idle_in_transaction_session_timeout'");
  if (at >= 0) statement.write("set_config('idle.", at);
}

/** Yields the messages of a client, until it says goodbye. */
async function* messagesOf(socket) {
  let buffer = Buffer.alloc(0);
  let started = false;
  for await (const data of socket) {
    buffer = Buffer.concat([buffer, data]);
    while (buffer.length >= 5) {
      // Only the first message has no type.
      const size = started ? 1 + buffer.readInt32BE(1) : buffer.readInt32BE(0);
      if (size < (started ? 5 : 8) || (!started && size > 10_000)) return;
      if (buffer.length < size) break;
      const message = buffer.subarray(0, size);
      buffer = buffer.subarray(size);
      if (started) {
        const type = String.fromCharCode(message[0]);
        if (type === "X") return;
        yield { type, message };
      } else if (message.readInt16BE(4) === PROTOCOL) {
        started = true;
        yield { type: "startup", message };
      } else if (message.readInt32BE(4) === CANCEL_REQUEST) {
        return;
      } else {
        socket.write("N"); // no encryption
      }
    }
  }
}

/** Keeps a second process out of the folder, which would corrupt it. Returns a function to unlock it. */
function lock(folder) {
  const file = join(folder, "pid");
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  try {
    writeFileSync(file, `${process.pid}`, { flag: "wx" });
  } catch (error) {
    if (error.code !== "EEXIST") throw error;
    const pid = Number(readFileSync(file, "utf8"));
    if (pid !== process.pid && isRunning(pid)) {
      throw new Error(`the chat is already running as process ${pid}; if not, delete ${file}`, { cause: error });
    }
    writeFileSync(file, `${process.pid}`);
  }
  return () => rmSync(file);
}

function isRunning(pid) {
  try {
    return pid > 0 && process.kill(pid, 0);
  } catch {
    return false;
  }
}
