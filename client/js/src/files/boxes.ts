// The boxes of which MP4, MOV, HEIC and AVIF files are made (ISO 14496-12).

import { textAt } from "./exif.js";

export interface Box {
  type: string;
  /** With and without its header. */
  whole: Uint8Array;
  body: Uint8Array;
}

/** Reads big-endian fields, and throws a RangeError at the end. */
export class Reader {
  at = 0;

  constructor(private readonly bytes: Uint8Array) {}

  take(length: number): Uint8Array {
    if (this.at + length > this.bytes.length) throw new RangeError("truncated box");
    this.at += length;
    return this.bytes.subarray(this.at - length, this.at);
  }

  number(length: number): number {
    return this.take(length).reduce((sum, byte) => sum * 256 + byte, 0);
  }

  /** Reads a box's version, and skips its flags. */
  version(): number {
    return this.number(4) >>> 24;
  }

  /** Reads two numbers of four bits. */
  halves(): [number, number] {
    const byte = this.number(1);
    return [byte >> 4, byte & 15];
  }
}

/** Ends at bytes that are no box. The last box may be truncated. */
export function* boxesIn(bytes: Uint8Array): Generator<Box> {
  for (let rest = bytes; rest.length >= 8;) {
    const reader = new Reader(rest);
    let size = reader.number(4) || rest.length;
    const type = textAt(reader.take(4), 0, 4);
    if (size === 1) size = reader.number(8);
    if (size < reader.at) return;
    yield { type, whole: rest.subarray(0, size), body: rest.subarray(reader.at, size) };
    rest = rest.subarray(size);
  }
}

export function bodyOf(parent: Uint8Array, wanted: string): Uint8Array {
  for (const { type, body } of boxesIn(parent)) if (type === wanted) return body;
  throw new RangeError(`not found: ${wanted}`);
}

/** Turns a box into padding. Nothing can be cut out, because tables have positions in the file. */
export function blankBox({ whole, body }: Box): void {
  whole.set([0x66, 0x72, 0x65, 0x65], 4); // "free"
  body.fill(0);
}
