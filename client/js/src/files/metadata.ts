// Removes a picture's metadata without touching its pixels.
//
// A location can be in EXIF, a maker's notes, XMP, IPTC, content credentials, or a video after the
// picture. So we keep only the parts that a viewer needs, instead of looking for locations.

import { blankExif, textAt, viewOf } from "./exif.js";
import { blankHeif } from "./heif.js";

export type Format = "jpeg" | "png" | "webp" | "gif" | "avif" | "heic";
type Bytes = Uint8Array<ArrayBuffer>;

export interface Clean {
  bytes: Bytes;
  mayMove: boolean;
}

/** How many bytes formatOf needs. */
export const HEAD_BYTES = 64;

export function formatOf(bytes: Uint8Array): Format | undefined {
  const head = textAt(bytes, 0, HEAD_BYTES);
  if (head.startsWith("\xff\xd8\xff")) return "jpeg";
  if (head.startsWith("\x89PNG\r\n\x1a\n")) return "png";
  if (/^RIFF.{4}WEBP/s.test(head)) return "webp";
  if (/^GIF8[79]a/.test(head)) return "gif";
  if (!/^.{4}ftyp/s.test(head)) return undefined;
  const brands: string[] = head.slice(8, viewOf(bytes).getUint32(0)).match(/.{4}/gs) ?? [];
  if (brands.includes("avif") || brands.includes("avis")) return "avif";
  return brands.some((brand) => /^(hei[cxms]|hev[cx]|m[is]f1)$/.test(brand)) ? "heic" : undefined;
}

/**
 * Returns the picture without metadata, and overwrites `bytes` for that. The result is undefined
 * for a HEIC or AVIF file that it does not understand. A GIF stays as it is: cameras write none.
 */
export function removeMetadata(bytes: Bytes, format: Format): Clean | undefined {
  if (format === "jpeg") return cleanJpeg(bytes);
  if (format === "png") return cleanPng(bytes);
  if (format === "webp") return cleanWebp(bytes);
  return format === "gif" ? { bytes, mayMove: true } : blankHeif(bytes);
}

/** Moves the parts of a file that stay to its front. They must come in their order. */
class Kept {
  constructor(private readonly all: Bytes, private length: number) {}

  add(start: number, end: number): void {
    this.all.copyWithin(this.length, start, end);
    this.length += Math.min(end, this.all.length) - start;
  }

  get bytes(): Bytes {
    return this.all.subarray(0, this.length);
  }
}

const [END_OF_IMAGE, START_OF_SCAN, APP0, APP1, APP15, COMMENT] = [0xd9, 0xda, 0xe0, 0xe1, 0xef, 0xfe];
/** How the application segments begin that say how to read the colours. */
const JPEG_COLORS = new Map([[APP0, "JFIF\0"], [0xe2, "ICC_PROFILE\0"], [0xee, "Adobe"]]);

function cleanJpeg(bytes: Bytes): Clean {
  const [view, kept] = [viewOf(bytes), new Kept(bytes, 2)];
  for (let at = nextMarker(bytes, 2); at + 2 <= bytes.length;) {
    const marker = view.getUint8(at + 1);
    if (marker === END_OF_IMAGE) kept.add(at, at + 2);
    if (marker === END_OF_IMAGE || at + 4 > bytes.length) break;
    const end = at + 2 + Math.max(2, view.getUint16(at + 2));
    const next = nextMarker(bytes, end);
    const begins = (text?: string) => text !== undefined && textAt(bytes, at + 4, text.length) === text;
    const isMetadata = marker === COMMENT || (marker >= APP0 && marker <= APP15);
    if (marker === APP1 && begins("Exif\0")) {
      const size = blankExif(bytes.subarray(at + 10, end));
      view.setUint16(at + 2, 8 + size);
      if (size > 0) kept.add(at, at + 10 + size);
    } else if (!isMetadata || begins(JPEG_COLORS.get(marker))) {
      kept.add(at, marker === START_OF_SCAN ? next : end); // The pixels follow a scan's header.
    }
    at = next;
  }
  return { bytes: kept.bytes, mayMove: false };
}

/** Returns where the next segment or the image's end is, or else the file's length. */
function nextMarker(bytes: Bytes, from: number): number {
  for (let at = bytes.indexOf(0xff, from); at >= 0; at = bytes.indexOf(0xff, at + 1)) {
    const marker = bytes[at + 1] ?? 0;
    // The others are escaped bytes, padding, and markers without a length, such as restarts.
    if (marker >= 0xc0 && marker !== 0xff && (marker < 0xd0 || marker > 0xd8)) return at;
  }
  return bytes.length;
}

const PNG_CHUNKS = new Set([
  "IHDR", "PLTE", "IDAT", "IEND", "CgBI", "tRNS", "bKGD", "pHYs", "acTL", "fcTL", "fdAT",
  "iCCP", "sRGB", "gAMA", "cHRM", "sBIT", "cICP", "mDCV", "cLLI",
]);

function cleanPng(bytes: Bytes): Clean {
  const [view, kept] = [viewOf(bytes), new Kept(bytes, 8)];
  let mayMove = false;
  for (let at = 8, type = ""; at + 8 <= bytes.length && type !== "IEND";) {
    const end = at + 12 + view.getUint32(at);
    type = textAt(bytes, at + 4, 4);
    if (!/^[a-z]{4}$/i.test(type)) {
      kept.add(at, bytes.length); // What follows is no PNG, and not ours to discard.
      break;
    }
    mayMove ||= type === "acTL";
    const size = type === "eXIf" && end <= bytes.length ? blankExif(bytes.subarray(at + 8, end - 4)) : 0;
    if (size > 0) {
      view.setUint32(at, size);
      view.setUint32(at + 8 + size, crc32(bytes.subarray(at + 4, at + 8 + size)));
      kept.add(at, at + 12 + size);
    } else if (PNG_CHUNKS.has(type)) {
      kept.add(at, end);
    }
    at = end;
  }
  return { bytes: kept.bytes, mayMove };
}

function crc32(bytes: Bytes): number {
  let crc = -1;
  for (const byte of bytes) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0xedb88320 : 0);
  }
  return ~crc >>> 0;
}

const WEBP_CHUNKS = new Set(["VP8 ", "VP8L", "VP8X", "ALPH", "ANIM", "ANMF", "ICCP"]);
const [HAS_XMP, HAS_EXIF] = [0x04, 0x08];

function cleanWebp(bytes: Bytes): Clean {
  const [view, kept] = [viewOf(bytes), new Kept(bytes, 12)];
  const length = Math.min(bytes.length, 8 + view.getUint32(4, true));
  let [mayMove, removed] = [false, HAS_XMP | HAS_EXIF];
  for (let at = 12; at + 8 <= length;) {
    const [type, stated] = [textAt(bytes, at, 4), view.getUint32(at + 4, true)];
    const end = at + 8 + stated + (stated % 2);
    mayMove ||= type === "ANIM";
    const size = type === "EXIF" ? blankExif(bytes.subarray(at + 8, end)) : 0;
    if (size > 0) {
      view.setUint32(at + 4, size, true);
      kept.add(at, at + 8 + size);
      removed = HAS_XMP;
    } else if (WEBP_CHUNKS.has(type)) {
      kept.add(at, end);
    }
    at = end;
  }
  view.setUint32(4, kept.bytes.length - 8, true);
  if (kept.bytes.length > 20 && textAt(bytes, 12, 4) === "VP8X") view.setUint8(20, view.getUint8(20) & ~removed);
  return { bytes: kept.bytes, mayMove };
}
