import { parseArgs } from "node:util";
import { messageOf, UsageError } from "../errors.js";

export const HELP = `Run one gateway and a database for the app in this folder, until Ctrl-C.

It writes a manifest if there is none, adds addresses and secrets to .env, and keeps its data in
.starling. Changes to the manifest apply when you save it. Only this machine can connect.

Usage:
  starling dev [flags] [-- COMMAND]

A COMMAND, such as "next dev", starts once Starling is ready. When one of them ends, so does the other.

Flags:
  -f, --file FILE      the manifest (default: cluster.yaml)
      --port PORT      port for pages and your backend; 0 picks a free one (default: 8080)
      --database URL   use this PostgreSQL instead of the embedded one
      --checks URL     for a new manifest: where your backend approves messages
      --webhook URL    for a new manifest: where your backend hears of unread messages
  -h, --help           help for dev`;

export const DEFAULT_PORT = 8080;

export interface Options {
  file: string;
  port: number;
  database?: string;
  checks?: string;
  webhook?: string;
  help?: boolean;
  /** The app's program and its arguments, or nothing. */
  command: string[];
}

export function parseOptions(args: string[]): Options {
  const end = args.includes("--") ? args.indexOf("--") : args.length;
  try {
    const { values, positionals } = parseArgs({
      args: args.slice(0, end),
      allowPositionals: true, // Node's error would repeat them, and one may be a URL with a password
      options: {
        file: { type: "string", short: "f", default: "cluster.yaml" },
        port: { type: "string", default: `${DEFAULT_PORT}` },
        database: { type: "string" },
        checks: { type: "string" },
        webhook: { type: "string" },
        help: { type: "boolean", short: "h" },
      },
    });
    if (positionals.length > 0) throw new Error("dev only takes flags, such as --file FILE, and a command after --");
    if (!/^\d+$/.test(values.port) || Number(values.port) > 65535) {
      throw new Error(`--port: must be 0 to 65535, not "${values.port}"`);
    }
    if (values.database !== undefined && !/^postgres(ql)?:\/\/\S*$/.test(values.database)) {
      throw new Error("--database: must be like postgres://user:password@host:5432/database");
    }
    return { ...values, port: Number(values.port), command: args.slice(end + 1) };
  } catch (cause) {
    const [problem] = messageOf(cause).split(/\.\s/);
    throw new UsageError(`${problem} (try: starling dev --help)`, { cause });
  }
}
