// Writes the files of an empty database to an archive. The package contains it, because initdb takes
// several times as long as all the rest of a first start.

import crypto from "node:crypto";
import { mkdtempSync, readdirSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createSync } from "tar";

// Releases are reproducible, and initdb stores the time and a nonce for a login that we don't use.
Date.now = () => Date.UTC(2026, 0);
crypto.randomFillSync = globalThis.crypto.getRandomValues = (bytes) => bytes.fill(1);
process.umask(0o022);

const { PGlite } = await import("@electric-sql/pglite");
const folder = mkdtempSync(join(tmpdir(), "starling-initdb-"));
const db = await PGlite.create(folder, { initDbStartParams: ["--wal-segsize=1"] });
await db.close();

const file = `${process.argv[2]}.${process.pid}`;
const options = { file, cwd: folder, gzip: true, portable: true, noMtime: true, noDirRecurse: true };
createSync(options, readdirSync(folder, { recursive: true }).sort());
renameSync(file, process.argv[2]);
rmSync(folder, { recursive: true });
process.exit(); // PostgreSQL's timers are still set
