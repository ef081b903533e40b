// The app's .env. Whatever the app has written there stays as it is, byte for byte.

import { appendFileSync, statSync, writeFileSync } from "node:fs";
import { parse } from "dotenv";
import { continuation, read } from "../files.js";

const MARK = "# starling dev keeps the next line up to date.";
const BY_PRECEDENCE = [".env.development.local", ".env.development", ".env.local", ".env"];
/** Node.js ends a value at any # and takes backticks for quotes. Python, Docker and gateways do neither. */
const NEEDS_QUOTES = /(?:^|\xbf)[ \t]*(?:export[ \t]+)?([\w.-]+)[ \t]*=[ \t]*(?:`|[^\s"'#][^#\r\n]*(?<!\s)#)/gm;

export type Variables = Record<string, string>;

/** Adds the secrets that are missing or empty, and returns their names. */
export function addSecrets(file: string, secrets: Variables): string[] {
  const { text, values } = load(file);
  const missing = Object.entries(secrets).filter(([name]) => !values[name]);
  append(file, text, missing.map(([name, value]) => `${name}=${value}`));
  return missing.map(([name]) => name);
}

/** Adds an address, or updates the one that it has added. Returns false if the app has set another. */
export function setAddress(file: string, name: string, url: string): boolean {
  const { text, values } = load(file);
  // Next.js and Vite expand a $ even between single quotes.
  const value = url.replaceAll("'", "%27").replaceAll("$", "%24").replace(/[^ -~]+/g, encodeURIComponent);
  const line = /^[\w/=:@.%?-]*$/.test(value) ? `${name}=${value}` : `${name}='${value}'`;
  if (!values[name]) {
    append(file, text, [MARK, line]);
  } else if (values[name] !== value) {
    const updated = text.replace(new RegExp(`(?<=${MARK}\\s+)${name}=.*`, "g"), line);
    if (updated !== text) writeFileSync(file, updated, "latin1");
  }
  return load(file).values[name] === value;
}

/** Returns some of the file's variables. */
export function variables(file: string, names: string[]): Variables {
  return Object.fromEntries(Object.entries(load(file).values).filter(([name]) => names.includes(name)));
}

/** Returns a warning for each variable that Next.js and Vite would take from another file. */
export function overrides(file: string, names: string[]): string[] {
  const { values } = load(file);
  return BY_PRECEDENCE.slice(0, BY_PRECEDENCE.indexOf(file))
    .filter((other) => statSync(other, { throwIfNoEntry: false })?.isFile())
    .flatMap((other) => Object.entries(parse(read(other)))
      .filter(([name, value]) => names.includes(name) && value !== values[name])
      .map(([name]) => `${other} has another ${name}, which your app may prefer: Starling uses the one in ${file}`));
}

/**
 * Returns the one value of each secret that both the app and the gateway get. The environment wins over the file.
 * Throws for a line that an app which reads the file itself could take for another value.
 */
export function resolveSecrets(file: string, names: string[], env: NodeJS.ProcessEnv): Variables {
  const { text, values } = load(file);
  const unquoted = [...text.matchAll(NEEDS_QUOTES)].map(([, name]) => name);
  const refuse = (name: string, problem: string): never => {
    throw new Error(`${name} in ${file} must ${problem}: correct the line, or delete it to get a new secret`);
  };
  return Object.fromEntries(names.map((name) => {
    if (values[name]?.includes("$")) refuse(name, "not contain a $, which Next.js and Vite expand even between quotes");
    if (unquoted.includes(name)) refuse(name, `have " or ' around a value that contains # or a backtick`);
    return [name, env[name] || values[name] || ""];
  }));
}

function load(file: string): { text: string; values: Variables } {
  const bytes = read(file);
  if (bytes.includes(0)) throw new Error(`${file}: must be saved as UTF-8, so that lines can be added`);
  return { text: bytes.toString("latin1"), values: parse(bytes) };
}

function append(file: string, text: string, lines: string[]): void {
  if (lines.length > 0) appendFileSync(file, continuation(text, lines), { mode: 0o600 });
}
