// Finds where an MP4 or MOV file can say where it was taken: in its tags, and in tracks of measurements, as action
// cameras write them. It only reads the tables, so a file of any size takes little memory.

import { blankBox, bodyOf, boxesIn, Reader } from "./boxes.js";
import { textAt } from "./exif.js";

/** Returns a part of a file, or less at its end. */
export type Read = (start: number, length: number) => Promise<Uint8Array<ArrayBuffer>>;

/** Overwrites a part of a file with some bytes, or else with zeros. */
export interface Patch {
  at: number;
  length: number;
  bytes?: Uint8Array<ArrayBuffer>;
}

/** The tables of a day's video fit. */
const MAX_TABLE_BYTES = 128 << 20;
const MAX_PARTS = 200_000;
/** Padding can have the tags of an earlier version. Samsung's "sefd" has those of its camera. */
const TAGS = /^(?:udta|meta|uuid|free|skip|sefd)$/;
/** Of the tags, those of music and chapters stay. These are the boxes that lead to them, by their parents. */
const KEPT: Record<string, RegExp | undefined> = {
  udta: /^(?:meta|chpl)$/,
  meta: /^(?:hdlr|ilst)$/,
  ilst: /^(?:©(?:nam|ART|alb|day|gen|wrt|lyr)|aART|gnre|trkn|disk|covr)$/,
};
/** How the id of the box begins which says that a video is spherical. */
const SPHERICAL = "\xff\xcc\x82\x63";

/** Raw photos of Canon have the same boxes, and old MOV files no "ftyp". */
export const mayBeMovie = (head: Uint8Array): boolean =>
  /^.{4}(?:ftyp(?!crx )|moov|mdat|wide|free|skip)/s.test(textAt(head, 0, 12));

/** Returns the patches that remove a movie's location, or undefined if it is none, or malformed. */
export async function patchesOf(read: Read, size: number): Promise<Patch[] | undefined> {
  const patches: Patch[] = [];
  let isMovie = false;
  for (let [at, count] = [0, 0]; at + 8 <= size && count < MAX_PARTS; count += 1) {
    const header = await read(at, 16);
    const [reader, type] = [new Reader(header), textAt(header, 4, 4)];
    let length = reader.number(4) || size - at;
    reader.take(4);
    if (length === 1 && header.length === 16) length = reader.number(8);
    if (length < reader.at || !/^[ -~]{4}$/.test(type)) break;
    length = Math.min(length, size - at);
    const body = { at: at + reader.at, length: length - reader.at };
    if (type === "moov" && length <= MAX_TABLE_BYTES) {
      const bytes = await read(body.at, body.length);
      for (const patch of blankMeasurements(bytes, size)) patches.push(patch);
      patches.push({ ...body, bytes });
      blankTags(bytes);
      isMovie = true;
    } else if (TAGS.test(type)) {
      patches.push({ at: at + 4, length: 4, bytes: Uint8Array.of(0x66, 0x72, 0x65, 0x65) }, body); // "free"
    }
    at += length;
  }
  return isMovie ? patches : undefined;
}

/** Overwrites the tags in the body of a box "moov", and in those below it. */
export function blankTags(bytes: Uint8Array, parent = "moov"): void {
  const kept = KEPT[parent];
  for (const box of boxesIn(bytes)) {
    const { type, body } = box;
    const isOnPath = kept ? kept.test(type) : parent === "moov" && /^(?:trak|udta)$/.test(type);
    if (!isOnPath && (kept || TAGS.test(type)) && !(type === "uuid" && textAt(body, 0, 4) === SPHERICAL)) blankBox(box);
    // In MP4, "meta" begins with a version. In MOV, it does not.
    else if (isOnPath && (type === "trak" || KEPT[type])) {
      blankTags(body.subarray(type === "meta" && textAt(body, 4, 4) !== "hdlr" ? 4 : 0), type);
    }
  }
}

/** Removes the tracks of measurements from the body of "moov", and returns the patches for their samples. */
function blankMeasurements(moov: Uint8Array, size: number): Patch[] {
  const patches: Patch[] = [];
  // The fragments of a recording in progress would refer to a missing track.
  for (const { type } of boxesIn(moov)) if (type === "mvex") return patches;
  for (const box of boxesIn(moov)) {
    try {
      const media = box.type === "trak" && bodyOf(box.body, "mdia");
      if (!media || !/^(?:meta|camm|data)$/.test(textAt(bodyOf(media, "hdlr"), 8, 4))) continue;
      for (const chunk of chunksIn(bodyOf(bodyOf(media, "minf"), "stbl"))) {
        if (patches.length < MAX_PARTS && chunk.at + chunk.length <= size) patches.push(chunk);
      }
    } catch (error) {
      if (error instanceof RangeError) continue; // No player can read this track either.
      throw error;
    }
    blankBox(box);
  }
  return patches;
}

/** Yields where a track's samples are. Its tables have the start of each chunk, and runs of their sample counts. */
function* chunksIn(tables: Uint8Array): Generator<Patch> {
  const open = (type: string) => new Reader(bodyOf(tables, type).subarray(4));
  let isLarge = false;
  for (const { type } of boxesIn(tables)) isLarge ||= type === "co64";
  const [starts, runs, sizes] = [open(isLarge ? "co64" : "stco"), open("stsc"), open("stsz")];
  const [chunks, sameSize] = [starts.number(4), sizes.number(4)];
  sizes.take(4);
  let runsLeft = runs.number(4);
  const nextRun = () =>
    runsLeft-- > 0 ? { first: runs.number(4), count: new Reader(runs.take(8)).number(4) } : undefined;
  for (let [chunk, count, run] = [1, 0, nextRun()]; chunk <= chunks; chunk += 1) {
    if (run?.first === chunk) [count, run] = [run.count, nextRun()];
    let length = sameSize * count;
    for (let i = 0; i < count && sameSize === 0; i += 1) length += sizes.number(4);
    yield { at: starts.number(isLarge ? 8 : 4), length };
  }
}
