// Sends requests to the HTTP API, and repeats those that may succeed later.

import { parseJson } from "./json.js";
import { StarlingError } from "../base/errors.js";
import { now } from "../base/platform.js";
import { transfer } from "../base/transfer.js";
import { backoff, sleep } from "../base/wait.js";

export interface BackendOptions {
  /** The address of the gateways, such as https://chat.example.com. With several, a failure selects the next. */
  url: string | readonly string[] | undefined;
  /**
   * An API key. Of several lines, as during a rotation, the first is used. If the key or the address is missing, as
   * during a build, each request fails.
   */
  key: string | undefined;
  /** How often to repeat a request that may succeed later. Default: 5. */
  retries?: number;
  /** The time limit of each attempt. A file may take any time, and stall six times as long. Default: 10,000. */
  timeoutMs?: number;
  /** Replaces the global `fetch`. */
  fetch?: (url: string, init: RequestInit) => Promise<Response>;
}

/** The fields of a problem document. */
interface Problem {
  code?: string;
  detail?: string;
  pointer?: string;
  parameter?: string;
  retryAfterMs?: number;
}

/** A request failed. `code` is that of the HTTP API, or "unreachable" if there was no response. */
export class BackendError extends StarlingError {
  override name = "BackendError";
  /** The HTTP status, or 0 without a response. */
  readonly status: number;
  /** The invalid field of the body, such as "/type". */
  declare readonly pointer?: string;
  /** The invalid part of the URL, or header. */
  declare readonly parameter?: string;
  declare readonly retryAfterMs?: number;

  constructor(status: number, problem: Problem, options?: { cause: unknown }) {
    const { code = "unknown", detail = `unexpected response with status ${status}: is url a gateway?` } = problem;
    super(code, detail, options);
    this.status = status;
    for (const field of ["pointer", "parameter", "retryAfterMs"] as const) {
      if (problem[field]) Object.assign(this, { [field]: problem[field] });
    }
  }

  /** Whether the same request may succeed later. */
  get temporary(): boolean {
    return [0, 408, 429].includes(this.status) || this.status >= 500;
  }
}

export interface Call {
  method: "GET" | "POST" | "PUT" | "PATCH" | "DELETE";
  /** The part after /v1/. */
  path: string;
  query?: object;
  /** JSON. */
  body?: string;
  idempotencyKey?: string;
  /** Tells the retries of an opening from other calls with the same key. */
  writer?: string;
}

/** Gateways remember idempotency keys for two minutes, so a later retry could publish twice. */
const RETRY_FOR_MS = 100_000;
/** With the default timeout, that is as long as gateways let a transfer stall, or wait for its turn. */
const STALL_FACTOR = 6;

export const invalid = (message: string): StarlingError => new StarlingError("invalid_options", message);

/** Whether a setting is unset or blank, as environment variables are during a build. */
export const isMissing = (value: string | undefined): boolean => !value?.trim();

export const missing = (what: string): StarlingError => invalid(`${what} is missing: set its environment variable`);

/** Builds a path from a template, with each name as one segment. */
export function path(parts: TemplateStringsArray, ...names: string[]): string {
  return String.raw(parts, ...names.map((name) => {
    // URLs resolve dots even if they are encoded, which would make this another request.
    if (/^\.{0,2}$/.test(name ?? "")) throw invalid(`a name in a path must not be ${JSON.stringify(name)}`);
    return encodeURIComponent(name);
  }));
}

export class Http {
  readonly #urls: string[];
  readonly #key: string;
  readonly #retries: number;
  readonly #timeoutMs: number;
  readonly #fetch: BackendOptions["fetch"];
  #current = 0;

  constructor({ url, key, retries = 5, timeoutMs = 10_000, fetch: send }: BackendOptions) {
    this.#urls = [url || []].flat().map((each) => `${each}`.replace(/\/+$/, ""));
    if (url && (this.#urls.length === 0 || !this.#urls.every((each) => /^https?:\/\/[^\s?#@]+$/.test(each)))) {
      throw invalid("url must be an http or https address without a user or query, such as https://chat.example.com");
    }
    this.#key = (key ?? "").trim().replace(/\s*\n.*/s, "");
    if (!/^[!-~]*$/.test(this.#key)) throw invalid("key must be an API key, without its name");
    if (!(retries >= 0)) throw invalid(`retries must be at least 0, not ${retries}`);
    if (!(timeoutMs > 0 && timeoutMs < 2 ** 31)) throw invalid(`timeoutMs must be 1 to 2147483647, not ${timeoutMs}`);
    this.#retries = retries;
    this.#timeoutMs = timeoutMs;
    this.#fetch = send;
  }

  /** Sends a request until it succeeds. `check` may throw a temporary error to repeat it. */
  send<T>(call: Call, check?: (response: T) => void): Promise<T> {
    return this.#repeat(now() + RETRY_FOR_MS, async () => {
      const response = await this.once<T>(call, this.#timeoutMs);
      check?.(response);
      return response;
    });
  }

  /** Makes one attempt. */
  once<T>(call: Call, timeoutMs: number): Promise<T> {
    return this.#atGateway((url) => this.#exchange(`${url}/v1/`, call, timeoutMs) as Promise<T>);
  }

  /** Returns the absolute form of a file's address. */
  absolute(address: string): string {
    return `${this.#urls[this.#current]}/${address}`;
  }

  /** Uploads to a file's address, and resolves to the response. Without a body, it resolves to the file's bytes. */
  transfer<T>(address: string, body?: Blob): Promise<T> {
    return this.#repeat(Infinity, () => this.#atGateway(async (url) => {
      const call = { url: `${url}/${address}`, body, stallMs: STALL_FACTOR * this.#timeoutMs, fetch: this.#fetch };
      const { status, retryAfterMs, body: content } = await transfer(call).catch((cause: unknown) => {
        throw unreachable(`${url}/v1/files/`, cause);
      });
      const result = typeof content === "string" ? parse(content) : content;
      if (status === 200 && result) return result as T;
      throw new BackendError(status, { retryAfterMs, ...(typeof content === "string" && result) });
    }));
  }

  async #repeat<T>(deadline: number, attempt: () => Promise<T>): Promise<T> {
    for (let failures = 0; ; failures++) {
      try {
        return await attempt();
      } catch (err) {
        if (!(err instanceof BackendError && err.temporary) || failures >= this.#retries) throw err;
        const wait = Math.max(err.retryAfterMs ?? 0, backoff(failures, 100, 2_000)) * (1 + Math.random() / 2);
        if (now() + wait > deadline) throw err;
        await sleep(wait);
      }
    }
  }

  /** Calls attempt with the current address. A temporary error selects the next. */
  async #atGateway<T>(attempt: (url: string) => Promise<T>): Promise<T> {
    if (this.#urls.length === 0) throw missing("the Backend's url");
    if (!this.#key) throw missing("the Backend's key");
    const index = this.#current;
    try {
      return await attempt(this.#urls[index]!);
    } catch (err) {
      if (err instanceof BackendError && err.temporary) this.#current = (index + 1) % this.#urls.length;
      throw err;
    }
  }

  async #exchange(base: string, call: Call, timeoutMs: number): Promise<object> {
    const query = new URLSearchParams();
    for (const [name, value] of Object.entries(call.query ?? {})) if (value != null) query.set(name, `${value}`);
    const url = `${base}${call.path}?${query}`.replace(/\?$/, "");
    const headers = new Headers({ Authorization: `Bearer ${this.#key}` });
    if (call.body !== undefined) headers.set("Content-Type", "application/json");
    if (call.idempotencyKey !== undefined) headers.set("Idempotency-Key", call.idempotencyKey);
    if (call.writer !== undefined) headers.set("Starling-Writer", call.writer);

    const limit = new AbortController();
    const timer = setTimeout(() => limit.abort(new Error(`timed out after ${timeoutMs} ms`)), timeoutMs);
    let response: Response;
    let text: string;
    try {
      const { method, body } = call;
      response = await (this.#fetch ?? fetch)(url, { method, headers, body, redirect: "manual", signal: limit.signal });
      text = await response.text();
    } catch (cause) {
      throw unreachable(base, cause);
    } finally {
      clearTimeout(timer);
    }
    const json = parse(text);
    if (response.ok && json) return json;
    const retryAfterMs = 1_000 * Number(response.headers.get("Retry-After"));
    throw new BackendError(response.status, { retryAfterMs, ...json });
  }
}

const unreachable = (base: string, cause: unknown): BackendError => (
  new BackendError(0, { code: "unreachable", detail: `no response from ${base}: ${String(cause)}` }, { cause }));

/** Returns the object in a response. Proxies answer with other things. */
function parse(text: string): object | undefined {
  try {
    return text.trimStart().startsWith("{") ? parseJson(text) as object : undefined;
  } catch {
    return undefined;
  }
}
