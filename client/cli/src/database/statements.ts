import { mapStatements, quote, unquote } from "./sql.js";
import { frame, split } from "./wire.js";

/** PGlite can't wait for the data, and would end its session. */
const COPY_IN = /(?<=^|;)\s{0,100}COPY\s[^;']{1,2000}\sFROM\s+STDIN\b[^;\p{Cc}]*/imu;
const REFUSAL = "DO 'BEGIN RAISE ''the embedded database cannot COPY FROM STDIN: use INSERT''; END'";

/** May change a setting beyond its transaction, as pg_dump does. */
const SET = /(^|;)\s{0,100}SET\s(?!LOCAL)|set_config\([^)]{0,1000}false/im;

/** Without one of these words, a text matches none of the patterns below. */
const KEYWORD = /\b(prepare|execute|deallocate|discard|declare|fetch|move|close)\b/i;

// These patterns are for outlines: see mapStatements.
const ALL = /^\s*(deallocate|close|discard)(?:\s+prepare)?\s+all\s*$/;
const PREPARE = naming(/prepare/, /\s*(\(|as\b)/);
const DEALLOCATE = naming(/deallocate(\s+prepare\b)?/, /\s*$/);
const EXPLAIN = /(explain\s*(\([^)]*\)|analy[sz]e)?\s*(verbose\s*)?)?/;
const CREATE_TABLE = /(create\s+(\w+\s+){0,2}table\b((?!\bas\b)[^]){1,5000}as\s+)?/;
const EXECUTE = naming(new RegExp(`${EXPLAIN.source}${CREATE_TABLE.source}execute`));
const DECLARE = naming(/declare/, /[\sa-z]*?\bcursor\s+(?<hold>with\s+hold\b)?/);
const USE_CURSOR = naming(/(fetch|move|close)\b[\s\w+-]{0,200}?/, /\s*$/);

/** The rest of DISCARD ALL. Connections share these things. */
const DISCARD = `SET SESSION AUTHORIZATION DEFAULT; RESET ALL; PERFORM pg_advisory_unlock_all();
  DISCARD TEMP; DISCARD SEQUENCES;`;

/** Begins a notice with the name of a command that was replaced. Drivers look for it in the answer. */
const TAG = "starling:tag:";

/** The answers to a Close, and to a DO block. */
const CLOSED = frame("3");
const DONE = frame("C", "DO\0");

/**
 * Adapts the statements of one connection to a session that it shares with others.
 *
 * Drivers use the same names on all connections, so whatever outlasts a transaction gets a prefix:
 * prepared statements, even the unnamed one, and cursors WITH HOLD. Other cursors and portals end
 * before the next connection's turn.
 */
export class Statements {
  readonly #prefix: string;
  readonly #heldCursors = new Set<string>();
  #hasPrepared = false;
  #hasSettings = false;

  constructor(prefix: string) {
    this.#prefix = prefix;
  }

  /** Returns what to run for a client's message. Pass its whole answer to {@link restore}. */
  rewrite(type: string, message: Buffer): Buffer {
    if (!["Q", "P", "B", "D", "E", "C"].includes(type)) return message;
    const body = message.toString("latin1", 5);
    const prefix = this.#prefix;
    switch (type) {
      case "Q":
        return frame(type, editString(body, 0, (sql) => this.#sql(sql)));
      case "P": {
        this.#hasPrepared = true;
        const parse = frame(type, prefix + editString(body, body.indexOf("\0") + 1, (sql) => this.#sql(sql)));
        // A new unnamed statement replaces the previous one.
        return body.startsWith("\0") ? Buffer.concat([frame("C", `S${prefix}\0`), parse]) : parse;
      }
      case "B":
        return frame(type, editString(body, body.indexOf("\0") + 1, (name) => prefix + name));
      case "E":
        return frame(type, editString(body, 0, (name) => this.#cursor(name)));
      default:
        return frame(type, editString(body, 1, (name) => body.startsWith("S") ? prefix + name : this.#cursor(name)));
    }
  }

  /** Returns the messages that free the connection's statements and cursors, and undo its settings. */
  closeAll(): Buffer[] {
    const steps = [
      ...this.#hasPrepared ? [this.#freeAll("deallocate")] : [],
      ...this.#heldCursors.size > 0 ? [this.#freeAll("close")] : [],
      ...this.#hasSettings ? ["RESET ROLE; RESET ALL"] : [],
    ];
    if (steps.length === 0) return [];
    return [...steps.map((sql) => frame("Q", `${sql}\0`)), frame("C", `S${this.#prefix}\0`), frame("S")];
  }

  #sql(sql: string): string {
    this.#hasSettings ||= SET.test(sql);
    const safe = disarm(sql).replace(COPY_IN, REFUSAL);
    return KEYWORD.test(safe) ? mapStatements(safe, (statement, outline) => this.#statement(statement, outline)) : safe;
  }

  #statement(statement: string, outline: string): string {
    const command = ALL.exec(outline)?.[1];
    if (command) return this.#freeAll(command);

    const prepared = PREPARE.exec(outline) ?? EXECUTE.exec(outline) ?? DEALLOCATE.exec(outline);
    if (prepared) {
      this.#hasPrepared = true;
      return rename(statement, prepared, (name) => this.#prefix + name);
    }
    const declared = DECLARE.exec(outline);
    const cursor = declared ?? USE_CURSOR.exec(outline);
    if (!cursor) return statement;
    return rename(statement, cursor, (name) => {
      if (declared?.groups?.hold) this.#heldCursors.add(name);
      else if (declared) this.#heldCursors.delete(name);
      return this.#cursor(name);
    });
  }

  #cursor(name: string): string {
    return this.#heldCursors.has(name) ? this.#prefix + name : name;
  }

  /** Returns a replacement for DEALLOCATE ALL, CLOSE ALL or DISCARD ALL that spares other connections. */
  #freeAll(command: string): string {
    const isOwn = `starts_with(name, '${this.#prefix}')`;
    const deallocate = forEach("DEALLOCATE", `pg_prepared_statements WHERE ${isOwn} AND name <> '${this.#prefix}'`);
    // The portal that runs this block is listed as a cursor, too.
    const close = forEach("CLOSE", `pg_cursors WHERE ${isOwn} OR NOT is_holdable AND statement !~ '${TAG}'`);
    const [steps, tag] = command === "deallocate" ? [deallocate, "DEALLOCATE ALL"]
      : command === "close" ? [close, "CLOSE CURSOR ALL"]
        : [close + deallocate + DISCARD, "DISCARD ALL"];
    return `DO $$ DECLARE own text; BEGIN ${steps} RAISE INFO '${TAG}${tag}'; END $$`;
  }
}

/** Removes the traces of {@link Statements.rewrite} from the answer to a type of message. */
export function restore(type: string, answer: Buffer): Buffer {
  if (type === "P") return Buffer.concat(split(answer).filter((message) => !message.equals(CLOSED)));
  if (!answer.includes(TAG)) return answer;
  let tag: string | undefined;
  return Buffer.concat(split(answer).flatMap((message) => {
    const previous = tag;
    tag = new RegExp(`^N.{4}SINFO\0.*\0M${TAG}([A-Z ]+)\0`, "s").exec(message.toString("latin1"))?.[1];
    if (tag) return [];
    return previous && message.equals(DONE) ? frame("C", `${previous}\0`) : message;
  }));
}

/** Returns a pattern for a statement that has a name between two parts. */
function naming(before: RegExp, after = /(?:)/): RegExp {
  return new RegExp(`^\\s*${before.source}\\s*(?<name>(?:"x*")+|\\b\\w+\\b)${after.source}`, "d");
}

/** Replaces the name that a result of {@link naming} has found. */
function rename(statement: string, match: RegExpExecArray, replace: (name: string) => string): string {
  const [start, end] = match.indices?.groups?.name ?? [];
  const name = unquote(statement.slice(start, end));
  const replaced = replace(name);
  return replaced === name ? statement : statement.slice(0, start) + quote(replaced) + statement.slice(end);
}

/** Replaces the string that begins at an offset of a message's body, and ends with a zero. */
function editString(body: string, start: number, replace: (text: string) => string): string {
  const end = body.indexOf("\0", start);
  return end < 0 ? body : body.slice(0, start) + replace(body.slice(start, end)) + body.slice(end);
}

/** Returns PL/pgSQL that runs a command for the name in each of some rows. */
function forEach(command: string, rows: string): string {
  return `FOREACH own IN ARRAY ARRAY(SELECT name FROM ${rows}) LOOP EXECUTE format('${command} %I', own); END LOOP;`;
}

/**
 * Gateways limit idle transactions. When that limit expires, for example on a sleeping laptop,
 * PostgreSQL ends the session, and PGlite has no other. With a dot, the setting has no effect.
 */
function disarm(sql: string): string {
  return sql.replace("set_config('idle_in_transaction_", "set_config('idle.in_transaction_");
}
