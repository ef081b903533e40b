// The structure of pictures and videos. test/browser/photo.test.mjs checks that real ones look the same afterwards.

import assert from "node:assert/strict";
import { test } from "node:test";
import { removeLocation } from "@starling/client/files";
import { formatOf, removeMetadata } from "../build/files/metadata.js";
import { patchesOf } from "../build/files/movie.js";
import {
  box, exif, pngChunk, RED, SECRET, segment, taggedAvif, taggedJpeg, taggedMovie, taggedPng, taggedWebp, webpChunk,
} from "./lib/pictures.mjs";

const bytes = (...parts) => Buffer.concat(parts.map((part) => Buffer.from(part, "latin1")));
const scan = bytes(segment(0xda, "scan"), "pixels\xff\0\xff\xd0pixels");
const JPEG = bytes("\xff\xd8", segment(0xe0, "JFIF\0"), segment(0xe2, "ICC_PROFILE\0colours"), segment(0xee, "Adobe"),
  segment(0xc2, "frame"), scan, segment(0xc4, "table\xff\xd9"), scan, "\xff\xd9");
const png = (...chunks) => bytes("\x89PNG\r\n\x1a\n", pngChunk("IHDR", Buffer.alloc(13)), ...chunks,
  pngChunk("iCCP", "colours"), pngChunk("IDAT", "pixels"), pngChunk("IEND"));
const webp = (...chunks) => webpChunk("RIFF", "WEBP", webpChunk("VP8X", "\x20", Buffer.alloc(9)),
  webpChunk("ICCP", "colours"), ...chunks, webpChunk("VP8 ", "pixels"));
const TAGGED = [taggedJpeg(JPEG, exif(6)), taggedPng(png(), exif(6, true)), taggedWebp(webp(), exif(6)), taggedAvif()];

function clean(file) {
  const format = formatOf(file);
  const result = format && removeMetadata(new Uint8Array(file), format);
  return result && { ...result, bytes: Buffer.from(result.bytes) };
}

test("an upright picture becomes exactly what it was before it got its metadata", () => {
  for (const [plain, tag] of [[JPEG, taggedJpeg], [png(), taggedPng], [webp(), taggedWebp]]) {
    assert.deepEqual(clean(tag(plain, exif(1))), { bytes: plain, mayMove: false });
  }
});

test("a turned picture keeps its orientation, and nothing else of its EXIF", () => {
  const turned = Buffer.from("4d4d002a00000008000101120003000000010006000000000000", "hex");
  const parts = [segment(0xe1, "Exif\0\0", turned), pngChunk("eXIf", turned), webpChunk("EXIF", turned), turned];
  for (const [i, file] of TAGGED.entries()) {
    assert.ok(clean(file).bytes.includes(parts[i]), formatOf(file));
    assert.ok(!clean(file).bytes.includes(SECRET), formatOf(file));
    assert.deepEqual(clean(clean(file).bytes), clean(file));
  }
});

test("in HEIC and AVIF, the pixels stay in their place", () => {
  for (const brand of ["heic", "avif"]) {
    const file = bytes(taggedAvif({ brand }), "\0\0\0\x02", SECRET);
    assert.equal(formatOf(file), brand);
    assert.equal(clean(file).bytes.indexOf(RED), file.indexOf(RED));
    assert.ok(!clean(file).bytes.includes(SECRET));
  }
  assert.equal(clean(taggedAvif({ exifLength: 0 })), undefined);
});

test("animations are recognized, and videos and documents are not pictures", () => {
  for (const file of [png(pngChunk("acTL")), webp(webpChunk("ANIM")), bytes("GIF89a"), bytes(taggedAvif(), box("moov"))]) {
    assert.equal(clean(file).mayMove, true);
  }
  for (const file of [box("ftyp", "isom\0\0\0\0mp41"), "RIFF\0\0\0\0WAVE", "<svg/>", "%PDF-", ""]) {
    assert.equal(formatOf(bytes(file)), undefined);
  }
});

test("a picture that ends anywhere loses its location", () => {
  for (const file of TAGGED) {
    for (let length = 0; length < file.length; length++) {
      const part = file.subarray(0, length);
      assert.ok(!(clean(part)?.bytes ?? part).includes(SECRET), `${formatOf(file)} of ${length} bytes`);
    }
  }
});

test("no damage causes an error, or makes a file larger", () => {
  let seed = 1;
  const below = (limit) => (seed = (seed * 48_271) % 0x7fffffff) % limit;
  for (let round = 0; round < 20_000; round++) {
    let file = Buffer.from(TAGGED[round % TAGGED.length]);
    for (let changes = 1 + below(6); changes > 0; changes--) {
      const at = below(file.length);
      if (below(4) === 0) file = bytes(file.subarray(0, at), file.subarray(below(file.length)));
      else file.fill([0, 1, 0xff, below(256)][below(4)], at, Math.min(file.length, at + 1 + below(4)));
    }
    assert.ok((clean(file)?.bytes ?? file).length <= file.length, `round ${round}`);
  }
});

test("a table cannot ask for more work than its file has bytes", () => {
  // 65,535 items with 65,535 parts each, whose fields have no bytes.
  const file = (type) => bytes(box("ftyp", "heic"), box("meta", "\0\0\0\0",
    box("iinf", "\0\0\0\0\0\x01", box("infe", "\x02\0\0\0\0\x01\0\0", type)),
    box("iloc", "\0\0\0\0\0\0\xff\xff", "\0\x01\0\0\xff\xff".repeat(0xffff))));
  assert.equal(clean(file("Exif")), undefined);
  assert.deepEqual(clean(file("hvc1")).bytes, file("hvc1"));
});

const without = async (file) => Buffer.from(await (await removeLocation(new Blob([file]))).file.arrayBuffer());

test("a video loses its tags and its measurements, and all else stays in its place", async () => {
  for (const start of [box("ftyp", "mp42\0\0\0\0"), box("ftyp", "qt  \0\0\0\0"), box("wide")]) {
    const file = taggedMovie(start);
    const result = await without(file);
    assert.ok(!result.includes(SECRET) && !result.includes("gpmd"));
    assert.equal(result.length, file.length);
    for (const kept of ["frames", "more frames", "matrix", "vide", "A title"]) assert.equal(result.indexOf(kept), file.indexOf(kept), kept);
    assert.deepEqual(await without(result), result);
  }
  const { file } = await removeLocation(new File([taggedMovie()], "a.mov", { type: "video/quicktime", lastModified: 7 }));
  assert.deepEqual([file.name, file.type, file.lastModified], ["a.mov", "video/quicktime", 7]);
});

test("what only begins like a picture or a video stays as it is", async () => {
  for (const file of [bytes("The free text"), taggedMovie(box("ftyp", "crx ")), bytes(png().subarray(0, 33), "\0\0\0\0 no chunk"), bytes("")]) {
    assert.deepEqual(await without(file), file);
  }
});

test("the work for a video grows no faster than its boxes", async () => {
  // Other processes don't add to the CPU's time.
  const file = Buffer.concat(Array(50_000).fill(box("moov")));
  const before = process.cpuUsage();
  const patches = await patchesOf(async (at, length) => file.subarray(at, at + length), file.length);
  assert.equal(patches.length, 50_000);
  assert.ok(process.cpuUsage(before).user < 7e6);
});

test("no damage to a video causes an error, or changes its length", async () => {
  let seed = 1;
  const below = (limit) => (seed = (seed * 48_271) % 0x7fffffff) % limit;
  for (let round = 0; round < 500; round++) {
    const file = taggedMovie().subarray(0, round % 4 ? undefined : -below(500));
    for (let changes = below(6); changes > 0; changes--) file[below(file.length || 1)] = [0, 1, 0xff, below(256)][below(4)];
    assert.equal((await without(file)).length, file.length, `round ${round}`);
  }
});
