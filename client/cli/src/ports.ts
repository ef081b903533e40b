import { randomInt } from "node:crypto";
import { once } from "node:events";
import { createServer, type Server } from "node:net";
import { hasCode } from "./errors.js";

/** The only address on which anything listens. */
export const HOST = "127.0.0.1";

/** Occupies a port until the result is closed. Returns nothing if the port is in use. */
export async function occupy(port: number): Promise<Server | undefined> {
  const server = createServer((socket) => socket.destroy());
  try {
    await once(server.listen(port, HOST), "listening");
    return server;
  } catch (error) {
    if (hasCode(error, "EADDRINUSE")) return undefined;
    throw error;
  }
}

export async function isFree(port: number): Promise<boolean> {
  const server = await occupy(port);
  if (server) await once(server.close(), "close");
  return server !== undefined;
}

/** Returns a port that will probably stay free, because outgoing connections get higher ones. */
export async function freePort(): Promise<number> {
  for (;;) {
    const port = randomInt(10_000, 20_000);
    if (await isFree(port)) return port;
  }
}
