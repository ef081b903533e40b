// Uploads a file, also through a deployment or a bad network.

import type { Channel } from "../channel/channel.js";
import { RefusedError, StarlingError } from "../base/errors.js";
import { now } from "../base/platform.js";
import { removeLocation } from "./location.js";
import { forMember, type Lease, requestAddress, signedOut } from "./requests.js";
import { type Answer, transfer } from "../base/transfer.js";
import { backoff, sleep } from "../base/wait.js";
import type { FileAddress, FileInfo } from "./types.js";

// As long as gateways wait by default.
const STALL_MS = 60_000;
// It gives up if attempts have got no further for this long, although the client was online.
const RETRY_FOR_MS = 100_000;
const FIRST_WAIT_MS = 500;
const MAX_WAIT_MS = 8_000;
// Each new beginning counts for the member's daily allowance.
const MAX_BEGINNINGS = 3;
// Gateways refuse control characters and lone surrogates, which some file systems allow in a name.
const INVALID = /[\p{Cc}\p{Cs}]/gu;
// Browsers hide why a request has failed.
const LIKELY_CAUSES = "check the network, and that proxies pass on /v1/files/ with bodies of this size";

type Ticket = Lease<Pick<FileAddress, "url" | "expiresAt">>;

/**
 * Uploads a file, and resolves to what a message lists in its payload's `files`. Photos and videos lose their location.
 * It needs no join. It rejects like `publish`, also with `quota_exceeded`, with `unreachable` if the bytes do not get
 * through, or with the signal's reason.
 */
export function uploadFile<E extends object>(channel: Channel<E>, blob: Blob, options: {
  /** Default: that of the File. */
  name?: string;
  /** Gets a number from 0 to 1. It begins anew if the transfer is repeated. */
  onProgress?: (fraction: number) => void;
  signal?: AbortSignal;
  /** Sends a photo or a video as it is, with the place where it was taken. Default: false. */
  keepLocation?: boolean;
} = {}): Promise<FileInfo> {
  const { name = (blob as File).name, onProgress, signal, keepLocation } = options;
  const own = new AbortController();
  return forMember(channel.client, signal, (session) => new Promise((resolve, reject) => {
    const stop = () => {
      reject(session.hasEnded ? signedOut() : (signal?.reason ?? new Error("the upload was aborted")));
      finish();
    };
    const finish = () => {
      signal?.removeEventListener("abort", stop);
      session.onEnd.delete(stop);
      own.abort();
    };
    if (signal?.aborted) return stop();
    signal?.addEventListener("abort", stop);
    session.onEnd.add(stop);
    const report = (fraction: number) => own.signal.aborted || onProgress?.(fraction);
    async function run(): Promise<FileInfo> {
      const file = keepLocation || own.signal.aborted ? blob : (await removeLocation(blob)).file;
      const payload = { name: (name || "file").replace(INVALID, " "), size: file.size };
      const begin = (): Promise<Ticket> => requestAddress(channel, "upload", payload, own.signal);
      return upload(begin, file, report, watchOutages(channel.client, own.signal), own.signal);
    }
    void session.upload(run).then(resolve, reject).then(finish);
  }));
}

/** Waits while the client is offline. Resolves to whether it has been since the previous call. */
type AfterOutage = () => Promise<boolean>;

function watchOutages(client: Channel["client"], signal: AbortSignal): AfterOutage {
  const isOffline = () => !signal.aborted && /idle|connecting|waiting/.test(client.status.phase);
  let wasOffline = isOffline();
  let wake = () => {};
  const stop = client.on("status", () => {
    wasOffline ||= isOffline();
    wake();
  });
  if (signal.aborted) stop();
  signal.addEventListener("abort", () => {
    stop();
    wake();
  });
  return async () => {
    while (isOffline()) await new Promise<void>((resume) => (wake = resume));
    const result = wasOffline;
    wasOffline = false;
    return result;
  };
}

async function upload(
  begin: () => Promise<Ticket>, blob: Blob, report: (fraction: number) => void, afterOutage: AfterOutage,
  signal: AbortSignal,
): Promise<FileInfo> {
  let ticket: Ticket | undefined;
  let [beginnings, failures, furthest, deadline] = [0, 0, -1, 0];
  while (!signal.aborted) {
    // A gateway that refuses a large body closes the connection, which can hide its 403.
    if (!ticket || ticket.leftMs() <= 0) {
      try {
        ticket = await begin();
      } catch (error) {
        if ((error as StarlingError).code === "timeout" && (await afterOutage())) continue;
        throw error;
      }
      beginnings += 1;
    }
    let sent = 0;
    const onSent = (bytes: number) => {
      sent = bytes;
      if (bytes < blob.size) report(bytes / blob.size);
    };
    onSent(0);
    if (signal.aborted) break;
    const outcome = await transfer({ url: ticket.reply.url, body: blob, stallMs: STALL_MS, signal, onSent })
      .then(outcomeOf, (cause: Error) => ({ error: unreachable(cause), next: "repeat", waitMs: 0 } as const));
    if ("file" in outcome) {
      report(1);
      return outcome.file;
    }
    if (outcome.next === "begin" && beginnings < MAX_BEGINNINGS) {
      ticket = undefined;
      continue;
    }
    // A repetition begins at the first byte, so after an outage, it need not beat the earlier attempts.
    if (outcome.next === "repeat" && (await afterOutage())) [furthest, failures] = [-1, 0];
    if (sent > furthest) [furthest, deadline, failures] = [sent, now() + RETRY_FOR_MS, Math.min(failures, 2)];
    const waitMs = outcome.waitMs + backoff(failures++, FIRST_WAIT_MS, MAX_WAIT_MS, 0.5);
    if (outcome.next !== "repeat" || now() + waitMs > deadline || signal.aborted) throw outcome.error;
    // A file that was changed or deleted on the device fails like the network. This throws the real reason.
    await blob.slice(0, 1).arrayBuffer?.();
    await sleep(waitMs);
  }
  throw signal.reason;
}

const unreachable = (cause: Error) => (
  new StarlingError("unreachable", `the upload has failed (${cause.message}): ${LIKELY_CAUSES}`, { cause }));

type Outcome = { file: FileInfo } | { error: StarlingError; next: "repeat" | "begin" | "fail"; waitMs: number };

function outcomeOf({ status, retryAfterMs, body }: Answer): Outcome {
  let json: Partial<FileInfo & { code: string; detail: string }> | null = null;
  try {
    json = JSON.parse(body as string);
  } catch {
    // A proxy has answered.
  }
  if (status === 200 && json?.id) return { file: json as FileInfo };
  const { code, detail: message } = json ?? {};
  const isTemporary = status === 408 || status === 429 || status >= 500;
  const next = isTemporary ? "repeat" : code && (status === 403 || status === 404) ? "begin" : "fail";
  const error = code ? new RefusedError({ code, message, request: "upload" })
    : status === 413 ? new StarlingError("too_large", "the file is over the limit of a proxy")
    : unreachable(new Error(`status ${status}`));
  return { error, next, waitMs: retryAfterMs };
}
