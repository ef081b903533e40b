// Finds and starts the program, which is written in Go.

import { type ChildProcess, spawn, type SpawnOptions } from "node:child_process";
import { createRequire } from "node:module";

/** Each has a package, @starling/cli-PLATFORM. */
const PLATFORMS = ["darwin-arm64", "darwin-x64", "linux-arm64", "linux-x64"];

/** With these variables, the program starts with less garbage collection. */
export const LESS_GC = { GOGC: "400" };

/** Returns the path of the program for this machine, or the one in the variable STARLING. */
export function findProgram(): string {
  if (process.platform === "win32") {
    throw new Error("Windows is not supported: use WSL (https://learn.microsoft.com/windows/wsl/install), " +
      "and install Node.js and your packages there");
  }
  if (process.env.STARLING) return process.env.STARLING;
  const platform = `${process.platform}-${process.arch}`;
  if (!PLATFORMS.includes(platform)) {
    throw new Error(`the platform must be one of ${PLATFORMS.join(", ")}, not ${platform}`);
  }
  try {
    return createRequire(import.meta.url).resolve(`@starling/cli-${platform}/starling`);
  } catch (cause) {
    // npm 10 can write a lock file that only has its author's platform, and never adds another.
    throw new Error(`not found: the package @starling/cli-${platform}. Delete node_modules and package-lock.json, ` +
      'and run "npm install --include=optional" on this machine. If you have the folder starling-packages, ' +
      'repeat "make npm-install" on this machine instead', { cause });
  }
}

export interface Running {
  child: ChildProcess;
  /** The exit code, or the signal that has ended it. Rejects if it could not start. */
  ended: Promise<number | NodeJS.Signals>;
}

/**
 * Starts a process group that never outlives this process. It only gets the signals that the caller sends:
 * if it also got the terminal's, it would take one Ctrl-C for two, and exit without draining.
 */
export function startProgram(program: string, args: string[], options: SpawnOptions): Running {
  // The kernel closes the guard's input when this process ends, even after kill -9.
  const guard = spawn("/bin/sh", ["-c", "read group && { read end; kill -9 -$group; }"], {
    detached: true, stdio: ["pipe", "ignore", "ignore"],
  });
  guard.on("error", () => {}).stdin.on("error", () => {}); // an image without a shell
  const child = spawn(program, args, { ...options, detached: true });
  if (child.pid === undefined) guard.stdin.end();
  else guard.stdin.write(`${child.pid}\n`);
  child.on("exit", () => guard.kill());
  const ended: Running["ended"] = new Promise((resolve, reject) => {
    child.on("error", reject).on("close", (code, signal) => resolve(signal ?? code ?? 1));
  });
  return { child, ended };
}
