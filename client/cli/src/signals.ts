import { fstatSync, readFileSync } from "node:fs";
import { isatty } from "node:tty";

/** One Ctrl-C can arrive twice within this time: from the terminal, and from npm. */
const ECHO_MS = 200;

/**
 * Asks the program to stop in order. It exits at once at the second SIGINT or SIGTERM, but does not
 * count this signal. So it does no harm if systemd has also signalled the program itself.
 */
export const STOP = "SIGHUP";

/** Calls a function for each request to stop. */
export function onStop(stop: (signal: NodeJS.Signals) => void): void {
  const isInNpm = Boolean(process.env.npm_lifecycle_event);
  const ignoresHangup = looksLikeNohup();
  let last = -Infinity;
  let hasHungUp = false;
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
    process.on(signal, () => {
      if (signal === "SIGHUP" && ignoresHangup) {
        hasHungUp = true;
        return;
      }
      if (performance.now() - last < ECHO_MS) return;
      if (isInNpm && signal !== "SIGINT" && last > -Infinity) return; // on a busy machine, npm's echo is late
      last = performance.now();
      stop(signal);
    });
  }

  // npm runs commands in a shell, which may not pass signals on. So the end of either counts as one.
  if (!isInNpm) return;
  const first = parents();
  const timer = setInterval(() => {
    if (parents() === first) return;
    clearInterval(timer);
    // A hangup ends npm even under nohup. Our own signal may not have been handled yet.
    setImmediate(() => {
      if (last === -Infinity && !hasHungUp) stop("SIGTERM");
    });
  }, 200).unref();
}

/** Node undoes nohup when it starts. What remains is that the output goes to a file, and no terminal is the input. */
function looksLikeNohup(): boolean {
  const output = fstatSync(1);
  return !isatty(0) && !isatty(1) && !output.isFIFO() && !output.isSocket();
}

/** Identifies the parent, and its parent if it is a shell. On macOS, the shell replaces itself with us. */
function parents(): string {
  try {
    return `${process.ppid} ${/^\d+ \(sh\) . (\d+)/.exec(readFileSync(`/proc/${process.ppid}/stat`, "utf8"))?.[1]}`;
  } catch {
    return `${process.ppid}`;
  }
}
