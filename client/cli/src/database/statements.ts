import { frame } from "./wire.js";

/** PGlite can't wait for the data, and would end its session. */
const COPY_IN = /(?<=^|;)\s{0,100}COPY\s[^;']{1,2000}\sFROM\s+STDIN\b[^;\p{Cc}]*/imu;
const REFUSAL = "DO 'BEGIN RAISE ''the embedded database cannot COPY FROM STDIN: use INSERT''; END'";

/** May change a setting beyond its transaction, as pg_dump does. */
const SET = /(^|;)\s{0,100}SET\s(?!LOCAL)|set_config\([^)]{0,1000}false/im;

/** Adapts the statements of one connection to a session that it shares with others. */
export class Statements {
  readonly #prefix: string;
  readonly #prepared = new Set<string>();
  #hasSettings = false;

  /** Drivers use the same names for prepared statements on all connections, so each needs a prefix. */
  constructor(prefix: string) {
    this.#prefix = prefix;
  }

  rewrite(type: string, message: Buffer): Buffer {
    let body = message.toString("latin1", 5);
    if (type === "P" || type === "Q") {
      this.#hasSettings ||= SET.test(body);
      body = disarm(body).replace(COPY_IN, REFUSAL);
    }
    if (type === "Q") return frame(type, this.#deallocate(body));

    const at = nameOffset(type, body);
    if (at === undefined) return message;
    const name = body.slice(at, body.indexOf("\0", at));
    if (name === "") return frame(type, body);
    if (type === "P") this.#prepared.add(name);
    if (type === "C") this.#prepared.delete(name);
    return frame(type, body.slice(0, at) + this.#prefix + body.slice(at));
  }

  /** Returns the messages that free the connection's prepared statements, and undo its settings. */
  closeAll(): Buffer[] {
    const messages = [...this.#prepared].map((name) => frame("C", `S${this.#prefix}${name}\0`));
    if (this.#hasSettings) messages.push(frame("Q", "RESET ROLE; RESET ALL\0"));
    return messages.length > 0 ? [...messages, frame("S")] : [];
  }

  /** Some drivers, such as PHP's, prepare with the protocol, and free with SQL. */
  #deallocate(sql: string): string {
    return sql.replace(/^DEALLOCATE (\w+)/i, (all, name: string) => (
      this.#prepared.delete(name) ? `DEALLOCATE "${this.#prefix}${name}"` : all));
  }
}

/** Returns where a Parse, Bind, Describe or Close names its statement. */
function nameOffset(type: string, body: string): number | undefined {
  if (type === "P") return 0;
  if (type === "B") return body.indexOf("\0") + 1;
  return (type === "D" || type === "C") && body.startsWith("S") ? 1 : undefined;
}

/**
 * Gateways limit idle transactions. When that limit expires, for example on a sleeping laptop,
 * PostgreSQL ends the session, and PGlite has no other. With a dot, the setting has no effect.
 */
function disarm(sql: string): string {
  return sql.replace("set_config('idle_in_transaction_", "set_config('idle.in_transaction_");
}
