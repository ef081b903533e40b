// Signs tokens, and verifies the signatures of gateways.

import { invalid, isMissing, missing } from "./http.js";
import { parseJson } from "./json.js";
import type { Action } from "./types.js";
import { StarlingError } from "../base/errors.js";

/** Permissions in the one channel of this `name`, even if it has `*` or `{`, or in all that match a `pattern`. */
type ChannelGrant = ({ name: string } | { pattern: string }) & { allow?: readonly Action[] };

/** The content of a token. docs/authentication.md describes the claims. */
export interface Claims {
  /** The member id. */
  sub: string;
  /** What others see of the member, such as its name. */
  info?: object;
  /**
   * Permissions in addition to the rules. Strings and keys are patterns, so write names that come from users as
   * `{ name }`. The default is everything except `edit` and `delete`.
   */
  channels?: readonly (string | ChannelGrant)[] | Record<string, readonly Action[]>;
  [claim: string]: unknown;
}

export interface TokenOptions {
  /** How long the token is valid. Default: 600. */
  seconds?: number;
  /** The `kid`, if gateways have a JWK Set. */
  keyId?: string;
}

/** The headers of a request, from `fetch` or from Node. The case of their names does not matter. */
export type RequestHeaders = Headers | Record<string, string | string[] | undefined>;

const TOLERANCE_SECONDS = 300;
/** Gateways refuse longer tokens. */
const MAX_TOKEN_BYTES = 8_192;

const utf8 = (text: string): Uint8Array<ArrayBuffer> => new TextEncoder().encode(text);
const base64url = (bytes: Uint8Array): string => btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(""))
  .replace(/\+/g, "-").replace(/\//g, "_").replace(/=/g, "");
const fromBase64 = (text: string): Uint8Array<ArrayBuffer> => Uint8Array.from(atob(text), (char) => char.charCodeAt(0));
const hmacKey = (secret: Uint8Array<ArrayBuffer>): Promise<CryptoKey> =>
  crypto.subtle.importKey("raw", secret, { name: "HMAC", hash: "SHA-256" }, false, ["sign", "verify"]);

export function concat(parts: readonly Uint8Array[]): Uint8Array<ArrayBuffer> {
  const all = new Uint8Array(parts.reduce((size, part) => size + part.length, 0));
  let at = 0;
  for (const part of parts) {
    all.set(part, at);
    at += part.length;
  }
  return all;
}

/**
 * Returns a token for a client, signed with the shared secret in `auth.jwt.keys` (HS256). Rejects if the secret
 * is missing, or the token would be too long for gateways.
 */
export async function signToken(
  secret: string | undefined, claims: Claims, options: TokenOptions = {},
): Promise<string> {
  const { seconds = 600, keyId } = options;
  if (!secret) throw missing("the secret for tokens");
  // Gateways ignore the line break at the end of the file, too.
  const key = utf8(secret.replace(/[\r\n]+$/, ""));
  if (key.length < 32) throw invalid(`the secret for tokens must have at least 32 bytes, not ${key.length}`);
  if ((claims.sub ?? "") === "") throw invalid("sub must be the member id");
  if (!(seconds > 0 && seconds < Infinity)) throw invalid(`seconds must be over 0, not ${seconds}`);
  const iat = Math.floor(Date.now() / 1_000);
  const text = [{ alg: "HS256", typ: "JWT", kid: keyId }, { iat, exp: iat + Math.ceil(seconds), ...claims }]
    .map((part) => base64url(utf8(JSON.stringify(part)))).join(".");
  const signature = await crypto.subtle.sign("HMAC", await hmacKey(key), utf8(text));
  const token = `${text}.${base64url(new Uint8Array(signature))}`;
  if (token.length > MAX_TOKEN_BYTES) {
    throw invalid(`the token has ${token.length} bytes, over the limit of ${MAX_TOKEN_BYTES}: `
      + "use fewer claims, and patterns or memberships instead of a list of channels");
  }
  return token;
}

/** Returns the keys in a secret for webhooks or checks, one per line. */
export function keysOf(secret: string | undefined): Uint8Array<ArrayBuffer>[] {
  if (isMissing(secret)) throw missing("the secret for webhooks and checks");
  return (secret ?? "").trim().split(/\s+/).map((line) => {
    if (!/^whsec_(?:[A-Za-z0-9+/]{4}){8,}(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$/.test(line)) {
      throw invalid("the secret must be whsec_ followed by at least 24 bytes in base64");
    }
    return fromBase64(line.slice("whsec_".length));
  });
}

/**
 * Returns the JSON of a webhook or check, given its body as it was sent. Rejects with the code
 * "unauthorized" unless a gateway has signed it within five minutes.
 */
export async function verify(
  secret: string | undefined, headers: RequestHeaders, body: string | Uint8Array,
): Promise<unknown> {
  const keys = keysOf(secret);
  const header = (name: string): string => String(headerOf(headers, name) ?? "");
  const time = header("webhook-timestamp");
  if (!(Math.abs(Date.now() / 1_000 - Number(time)) <= TOLERANCE_SECONDS)) {
    throw new StarlingError("unauthorized", "webhook-timestamp must be within five minutes of this machine's clock");
  }
  // Payloads can have bytes that are not UTF-8, so decoding comes last.
  const bytes = typeof body === "string" ? utf8(body) : body;
  const signed = concat([utf8(`${header("webhook-id")}.${time}.`), bytes]);
  // Each signature costs a pass over the body.
  const signatures = header("webhook-signature").match(/(?<=^v1,| v1,)[A-Za-z0-9+/]{43}=/g)?.slice(0, 8) ?? [];
  for (const key of await Promise.all(keys.map(hmacKey))) {
    for (const signature of signatures) {
      const matches = await crypto.subtle.verify("HMAC", key, fromBase64(signature), signed);
      if (matches) return parseJson(new TextDecoder().decode(bytes));
    }
  }
  throw new StarlingError("unauthorized", "webhook-signature does not match the secret");
}

const isHeaders = (headers: RequestHeaders): headers is Headers => typeof headers.get === "function";

function headerOf(headers: RequestHeaders, name: string): string | string[] | null | undefined {
  if (isHeaders(headers)) return headers.get(name);
  return Object.entries(headers).find(([each]) => each.toLowerCase() === name)?.[1];
}
