import { mkdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { hasCode } from "./errors.js";
import { read } from "./files.js";
import { freePort, isFree, occupy } from "./ports.js";

/**
 * Creates a private folder, and keeps other processes out. Returns a function to unlock it.
 *
 * Node has no file locks, and a process ID may be in use again after a crash. So the lock is a port,
 * which the kernel releases, and a file names it. The file also has the inode of its folder, so
 * that a copy of the folder is not locked.
 */
export async function lock(folder: string): Promise<() => void> {
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  const file = join(folder, "lock");
  const inode = `${statSync(folder, { bigint: true }).ino}`;
  for (;;) {
    try {
      writeFileSync(file, `${await freePort()}`, { flag: "wx" });
    } catch (error) {
      if (!hasCode(error, "EEXIST")) throw error;
    }
    const text = read(file).toString();
    const [port = 0, pid = 0] = text.split(" ").map(Number);
    const [, , lockedInode = inode] = text.split(" ");
    const server = port > 0 ? await occupy(port) : undefined;
    if (server) {
      writeFileSync(file, `${port} ${process.pid} ${inode}`);
      return () => server.close();
    }
    await sleep(500); // the owner may be about to write its ID, or to end
    if (read(file).toString() !== text || port > 0 && await isFree(port)) continue;
    if (lockedInode === inode && isRunning(pid)) {
      throw new Error(`already running as process ${pid}, which uses ${folder}: stop that first`);
    }
    rmSync(file, { force: true }); // another program has the port
  }
}

function isRunning(pid: number): boolean {
  try {
    return pid > 0 && process.kill(pid, 0);
  } catch (error) {
    return hasCode(error, "EPERM");
  }
}
