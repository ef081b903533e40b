// The command `starling`. It implements `dev`, and passes everything else to the program.

import { constants } from "node:os";
import { messageOf, UsageError } from "./errors.js";
import { findProgram, startProgram } from "./program.js";
import { onStop, STOP } from "./signals.js";

async function passOn(program: string, args: string[]): Promise<void> {
  const { child, ended } = startProgram(program, args, { stdio: "inherit" });
  let received: NodeJS.Signals | undefined;
  onStop((signal) => {
    child.kill(received ? "SIGKILL" : STOP);
    received = signal;
  });
  for (const signal of ["SIGQUIT", "SIGCONT", "SIGWINCH"] as const) process.on(signal, () => child.kill(signal));
  process.on("SIGTSTP", () => {
    child.kill("SIGSTOP");
    process.kill(process.pid, "SIGSTOP");
  });
  const end = await ended;
  if (typeof end === "number") {
    process.exitCode = end;
  } else {
    const signal = received ?? end;
    process.exitCode = 128 + constants.signals[signal]; // for those that Node ignores, such as SIGPIPE
    process.removeAllListeners(signal).kill(process.pid, signal);
  }
}

async function main(args: string[]): Promise<void> {
  const program = findProgram();
  const line = args.join(" ");
  if (args[0] === "dev" || line === "help dev") {
    const { dev } = await import("./dev/index.js");
    return dev(program, args[0] === "dev" ? args.slice(1) : ["--help"]);
  }
  await passOn(program, args);
  if (["", "help", "--help", "-h"].includes(line)) {
    console.log('Use "starling dev" to run a gateway and a database for the app in this folder.');
  }
}

try {
  await main(process.argv.slice(2));
} catch (error) {
  console.error(`starling: ${messageOf(error)}`);
  process.exitCode = error instanceof UsageError ? 2 : 1;
}
