// The database's thread. It posts a message when it serves, and answers one once it has closed.
//
// PGlite has one session, so connections take turns, as with a pooler in transaction mode. The
// package pglite-socket can't replace this file: version 0.3.4 mixes the statements of connections.

import { once } from "node:events";
import { existsSync, mkdirSync, renameSync, rmSync } from "node:fs";
import { createServer, type Socket } from "node:net";
import { join } from "node:path";
import { setFlagsFromString } from "node:v8";
import { type MessagePort, parentPort, workerData } from "node:worker_threads";
import { PGlite } from "@electric-sql/pglite";
import { messageOf } from "../errors.js";
import { HOST } from "../ports.js";
import { restore, Statements } from "./statements.js";
import { fatal, frame, messagesOf } from "./wire.js";

export interface Settings {
  folder: string;
  port: number;
  password: string;
}

/** How long a connection may keep the others waiting, in the middle of a transaction. */
const IDLE_MS = 10_000;

/** Ends a transaction in any state. A Sync alone would commit one that has no BEGIN. */
const ABORT = [frame("Q", "ROLLBACK\0"), frame("S"), frame("Q", "ROLLBACK\0")];

/** Ends an answer after which no transaction is open. */
const READY = frame("Z", "I");

/** Only passes on bytes, so it skips the slow query that prepares PGlite's own parsers for arrays. */
class RawPGlite extends PGlite {
  override _initArrayTypes(): Promise<void> {
    return Promise.resolve();
  }
}

class Session {
  readonly #db: PGlite;
  #last = Promise.resolve();
  #connections = 0;

  constructor(db: PGlite) {
    this.#db = db;
  }

  async serve(socket: Socket, password: string): Promise<void> {
    const statements = new Statements(`${this.#connections++}:`);
    let release: (() => void) | undefined;
    try {
      for await (const { type, bytes } of messagesOf(socket, password)) {
        socket.setTimeout(0);
        release ??= await this.#turn();
        const answer = await this.#run(statements.rewrite(type, bytes));
        socket.write(restore(type, answer));
        if (["startup", "S", "Q"].includes(type) && answer.subarray(-READY.length).equals(READY)) {
          release();
          release = undefined;
        } else {
          socket.setTimeout(IDLE_MS);
        }
      }
    } catch (error) {
      socket.write(fatal("08P01", messageOf(error)));
    } finally {
      socket.destroySoon();
      const cleanup = [...release ? ABORT : [], ...statements.closeAll()];
      release ??= await this.#turn();
      for (const message of cleanup) await this.#run(message);
      release();
    }
  }

  async close(): Promise<void> {
    await this.#turn();
    await this.#db.close();
  }

  async #run(message: Buffer): Promise<Buffer> {
    const answer: Buffer[] = [];
    await this.#db.execProtocolRawStream(message, {
      onRawData(data) {
        const copy = Buffer.from(data); // PGlite reuses its buffer
        answer.push(copy);
        if (copy.includes("SFATAL\0VFATAL\0")) process.exit(1); // ends this thread, which would hang
      },
    });
    return Buffer.concat(answer);
  }

  /** Waits for the session, and returns a function that passes it on. */
  #turn(): Promise<() => void> {
    return new Promise((grant) => {
      this.#last = this.#last.then(() => new Promise<void>((release) => grant(release)));
    });
  }
}

/** Unpacks an empty database. If that is interrupted, the folder stays missing. */
async function create(folder: string): Promise<void> {
  const { extractSync } = await import("tar");
  const cwd = `${folder}.new`;
  rmSync(cwd, { recursive: true, force: true });
  mkdirSync(cwd, { mode: 0o700 });
  // The archive is our own, so preservePaths can skip the search for links above each file.
  extractSync({ file: join(import.meta.dirname, "empty.tgz"), cwd, strict: true, preservePaths: true });
  renameSync(cwd, folder);
}

async function run({ folder, port, password }: Settings, parent: MessagePort): Promise<void> {
  if (!existsSync(folder)) await create(folder);
  // Otherwise, V8 validates and optimizes much code that hardly runs. The flags come late,
  // because Node can't use its precompiled modules after a flag has changed.
  setFlagsFromString("--no-wasm-dynamic-tiering");
  setFlagsFromString("--no-wasm-tier-up");
  setFlagsFromString("--wasm-lazy-validation");
  const db = new RawPGlite(folder);
  await db.waitReady;
  const session = new Session(db);
  const server = createServer({ noDelay: true }, (socket) => {
    socket.on("error", () => {}).on("timeout", () => {
      console.error(`database: ended a transaction that was idle for ${IDLE_MS} ms, because others wait for it`);
      socket.destroy();
    });
    void session.serve(socket, password);
  });
  await once(server.listen(port, HOST), "listening");
  parent.postMessage("serving");
  await once(parent, "message");
  server.close();
  await session.close();
  parent.postMessage("closed");
}

if (parentPort) await run(workerData as Settings, parentPort);
