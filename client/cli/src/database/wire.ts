// PostgreSQL's wire protocol, as far as it takes to check a password and to separate messages.

import { createHash, timingSafeEqual } from "node:crypto";
import type { Duplex } from "node:stream";

const PROTOCOL = 3;
const CANCEL_REQUEST = 80877102;
const ASK_FOR_PASSWORD = frame("R", "\0\0\0\x03");
const MAX_LOGIN_BYTES = 10_000;
const MAX_BYTES = 256 << 20;

export interface Message {
  /** The first byte, or "startup" for the first message, which has no type. */
  type: string;
  bytes: Buffer;
}

/** Encodes a message. Each character of the body stands for a byte. */
export function frame(type: string, body = ""): Buffer {
  const bytes = Buffer.from(`${type}size${body}`, "latin1");
  bytes.writeInt32BE(bytes.length - 1, 1);
  return bytes;
}

/** Separates complete messages. */
export function split(bytes: Buffer): Buffer[] {
  const messages: Buffer[] = [];
  for (let start = 0; start < bytes.length;) {
    const end = start + 1 + bytes.readUInt32BE(start + 1);
    messages.push(bytes.subarray(start, end));
    start = end;
  }
  return messages;
}

/** Encodes an error that ends a connection. */
export function fatal(code: string, text: string): Buffer {
  return frame("E", `SFATAL\0VFATAL\0C${code}\0M${text}\0\0`);
}

/** Yields the messages of a client until it says goodbye, and none unless it knows the password. */
export async function* messagesOf(socket: Duplex, password: string): AsyncGenerator<Message> {
  const next = reader(socket);
  let startup = await next(0, MAX_LOGIN_BYTES);
  while (startup && startup.readInt16BE(4) !== PROTOCOL) {
    if (startup.readInt32BE(4) === CANCEL_REQUEST) return;
    socket.write("N"); // no encryption
    startup = await next(0, MAX_LOGIN_BYTES);
  }
  if (!startup) return;

  socket.write(ASK_FOR_PASSWORD);
  const answer = await next(1, MAX_LOGIN_BYTES);
  if (!answer || !timingSafeEqual(digest(answer.subarray(5, -1)), digest(password))) {
    socket.write(fatal("28P01", "password authentication failed"));
    return;
  }
  // PGlite ignores the name, so a tool that empties its database for tests would empty the only one.
  if (/\0database\0(?!postgres\0)/.test(startup.toString("latin1"))) {
    socket.write(fatal("3D000", 'the database must be "postgres": the embedded PostgreSQL has no other'));
    return;
  }
  yield { type: "startup", bytes: startup };

  for (;;) {
    const bytes = await next(1, MAX_BYTES);
    const type = bytes?.toString("latin1", 0, 1) ?? "X";
    if (!bytes || type === "X") return;
    yield { type, bytes };
  }
}

function digest(secret: Buffer | string): Buffer {
  return createHash("sha256").update(secret).digest();
}

/** Returns a function that reads a message whose length is at an offset, or nothing at the end. */
function reader(socket: Duplex): (offset: 0 | 1, limit: number) => Promise<Buffer | undefined> {
  const input: AsyncIterator<Buffer> = socket[Symbol.asyncIterator]();
  let buffer = Buffer.alloc(0);

  async function fill(size: number): Promise<boolean> {
    const chunks: Buffer[] = [buffer];
    for (let length = buffer.length; length < size;) {
      const chunk = await input.next();
      if (chunk.done) return false;
      chunks.push(chunk.value);
      length += chunk.value.length;
    }
    if (chunks.length > 1) buffer = Buffer.concat(chunks);
    return true;
  }

  return async (offset, limit) => {
    if (!await fill(offset + 4)) return undefined;
    const size = offset + buffer.readInt32BE(offset);
    const least = offset ? 5 : 8;
    if (size < least || size > limit) throw new Error(`a message must have ${least} to ${limit} bytes, not ${size}`);
    if (!await fill(size)) return undefined;
    const message = buffer.subarray(0, size);
    buffer = buffer.subarray(size);
    return message;
  };
}
