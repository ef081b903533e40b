// Takes the place of import() in the files that gateways serve, which may be restarting.

import { bridge } from "./bridge.js";
import type { ChatFile } from "./chat.js";

const WAITS_MS = [500, 1_500, 3_000];

const files = new Map<string, Promise<unknown>>();
let failures = 0;

export function importFile(path: string): Promise<unknown> {
  const file = files.get(path) ?? load(path, WAITS_MS);
  files.set(path, file);
  return file;
}

async function load(path: string, [waitMs, ...later]: readonly number[]): Promise<unknown> {
  try {
    // Browsers remember that an address has failed.
    const address = failures > 0 ? `${path}?attempt=${failures}` : path;
    const file = (await import(address)) as Partial<ChatFile>;
    // The chat's file of 0841959b has no bridge of its own. If no attempt finds the client of that
    // release, the file gets our client as a last resort.
    const needsBridge = file.mount && !file.build && waitMs !== undefined;
    return needsBridge ? await bridge(file as ChatFile, "./starling-ui.js") : file;
  } catch (error) {
    failures += 1;
    if (waitMs === undefined) {
      files.delete(path);
      throw error;
    }
    await new Promise((resolve) => setTimeout(resolve, waitMs));
    return load(path, later);
  }
}
