// What all routes need: their input, and errors in words for users.

import type { NextFunction, Request, Response } from "express";

/** Ends a request. The page shows the message. */
export class Refusal extends Error {
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

/** Returns a field of a JSON body, which can be anything. */
export function field(req: Request, name: string): unknown {
  return (req.body as Record<string, unknown> | undefined)?.[name];
}

/** Returns a value as a line of text, whatever the client has sent. */
export function line(value: unknown): string {
  return (typeof value === "string" ? value : "").normalize().replace(/[\s\0]+/g, " ").trim();
}

export function answerError(error: Error & { status?: number }, req: Request, res: Response, _: NextFunction): void {
  // Express's parsers report bad input with `expose`.
  const isUsers = error instanceof Refusal || error instanceof URIError || ("expose" in error && error.expose === true);
  if (!isUsers && !req.socket.destroyed) console.error(error);
  if (res.headersSent) res.destroy();
  else if (isUsers) res.status(error.status ?? 400).type("text").send(error.message);
  else res.status(500).type("text").send("Something went wrong. Try again later.");
}
