// What the client needs from its environment. Some have little: React Native has no crypto, no atob
// and an incomplete URL.

import { StarlingError } from "./errors.js";

/** Returns the time in milliseconds since some moment. It never goes back if that is possible. */
export const now = (): number => (globalThis.performance ?? Date).now();

/** Returns undefined if a function throws, as a storage does that is blocked or full. */
export function attempt<T>(use: () => T): T | undefined {
  try {
    return use();
  } catch {
    return undefined;
  }
}

/** Returns a page's localStorage, unless it is blocked. That of Node would print a warning. */
export const browserStorage = (): Storage | undefined => attempt(() => window.localStorage) ?? undefined;

/** Returns a page's sessionStorage, unless it is blocked. That of Node would be shared by all users of a server. */
export const tabStorage = (): Storage | undefined => attempt(() => window.sessionStorage) ?? undefined;

/** Returns a random id with 128 bits. */
export function randomId(): string {
  const random = new Uint32Array(4).map(() => Math.random() * 2 ** 32);
  // crypto.randomUUID is missing on pages without TLS.
  globalThis.crypto?.getRandomValues?.(random);
  return [...random].map((n) => n.toString(36)).join("");
}

/** Returns the size of JSON in UTF-8. */
export const sizeOf = (json: string): number => encodeURI(json).replace(/%../g, "%").length;

/** Decodes Base64, also that of URLs, to one character for each byte. It ends at the padding. */
export function fromBase64(text: string): string {
  let result = "", bits = 0, value = 0;
  for (const char of text.split("=")[0]!) {
    // In base 36, digits come first, and letters have no case.
    const n = parseInt(char, 36);
    value = value << 6 | (n < 10 ? n + 52 : n < 36 ? n + (char < "a" ? -10 : 16) : /[+-]/.test(char) ? 62 : 63);
    bits += 6;
    if (bits >= 8) result += String.fromCharCode(value >> (bits -= 8) & 0xff);
  }
  return result;
}

/** Returns a gateway's address with the scheme http or https, and without a fragment. */
export function resolve(address: string): string {
  let absolute = address;
  try {
    const page = globalThis.location?.href;
    if (page && !/^\s*[\w+.-]+:/.test(address)) absolute = new URL(address, page).href;
  } catch {
    // The page has no address itself, such as about:srcdoc.
  }
  const parts = /^\s*(?:http|ws)(s?:\/\/[^\s#]+)/i.exec(absolute);
  if (parts) return `http${parts[1]}`;
  // The query may contain a secret.
  const value = address.replace(/\?.*/s, "");
  throw new StarlingError("invalid_options", `url must be a full wss, ws, https or http address here, not "${value}"`);
}
