// Adds the metadata of cameras and editors to pictures. Each kind contains SECRET.

export const SECRET = "Secretville";

const bytes = (...parts) => Buffer.concat(parts.map((part) => Buffer.from(part, "latin1")));
const number = (length, value, isLittle) => {
  const buffer = Buffer.alloc(length);
  buffer[isLittle ? "writeUIntLE" : "writeUIntBE"](value, 0, length);
  return buffer;
};
const [u16, u32] = [(value) => number(2, value), (value) => number(4, value)];

const XMP = `<x:xmpmeta xmlns:x="adobe:ns:meta/"><rdf:RDF xmlns:rdf="http://www.w3.org/1999/02/22-rdf-syntax-ns#">
  <rdf:Description xmlns:photoshop="http://ns.adobe.com/photoshop/1.0/" photoshop:City="${SECRET}"/></rdf:RDF></x:xmpmeta>`;

/** EXIF with an orientation, and a GPS directory that has the name of an area. */
export function exif(orientation, isLittle = false) {
  const [short, long] = [(value) => number(2, value, isLittle), (value) => number(4, value, isLittle)];
  const entry = (tag, type, count, ...value) => bytes(short(tag), short(type), long(count), ...value);
  return bytes(isLittle ? "II" : "MM", short(42), long(8),
    short(2), entry(0x0112, 3, 1, short(orientation), short(0)), entry(0x8825, 4, 1, long(38)), long(0),
    short(1), entry(0x001c, 7, SECRET.length, long(56)), long(0), SECRET);
}

export const segment = (marker, ...parts) => bytes([0xff, marker], u16(bytes(...parts).length + 2), ...parts);

/** Also appends a second picture and a video, as phones do. */
export function taggedJpeg(jpeg, tiff) {
  const [start, rest] = [jpeg.subarray(0, 2), jpeg.subarray(2)];
  const tagged = bytes(start, segment(0xe1, "Exif\0\0", tiff), segment(0xe1, "http://ns.adobe.com/xap/1.0/\0", XMP),
    segment(0xe2, "MPF\0", SECRET), "\xff\xff", segment(0xed, "Photoshop 3.0\0", SECRET), segment(0xeb, "JP", SECRET),
    rest.subarray(0, -2), segment(0xfe, SECRET), rest.subarray(-2));
  return bytes(tagged, tagged, box("udta", SECRET));
}

const CRC_TABLE = Array.from({ length: 256 }, (_, byte) =>
  Array.from({ length: 8 }).reduce((crc) => (crc & 1 ? 0xedb88320 ^ (crc >>> 1) : crc >>> 1), byte));

export function pngChunk(type, ...parts) {
  const body = bytes(type, ...parts);
  const crc = body.reduce((sum, byte) => CRC_TABLE[(sum ^ byte) & 0xff] ^ (sum >>> 8), -1);
  return bytes(u32(body.length - 4), body, u32(~crc >>> 0));
}

export function taggedPng(png, tiff) {
  return bytes(png.subarray(0, 33), pngChunk("eXIf", tiff), pngChunk("iTXt", "XML:com.adobe.xmp\0\0\0\0\0", XMP),
    png.subarray(33, -12), pngChunk("tEXt", "Location\0", SECRET), png.subarray(-12), SECRET);
}

export function webpChunk(type, ...parts) {
  const body = bytes(...parts);
  return bytes(type, number(4, body.length, true), body, Buffer.alloc(body.length % 2));
}

/** The picture must begin with a VP8X chunk. */
export function taggedWebp(webp, tiff) {
  const tagged = webpChunk("RIFF", webp.subarray(8), webpChunk("EXIF", tiff), webpChunk("XMP ", XMP));
  tagged[20] |= 0x0c;
  return bytes(tagged, SECRET);
}

export const box = (type, ...parts) => bytes(u32(bytes(...parts).length + 8), type, ...parts);
const fullBox = (type, version, ...parts) => box(type, [version, 0, 0, 0], ...parts);

/** 16 by 8 red pixels, as AV1. */
export const RED = Buffer.from("12000a08380cbfb080868348321516400618618400cb1e5273478a35f3fd59b42e5bf8", "hex");

/**
 * An AVIF file that shows RED, turned by 90 degrees. HEIC has the same structure. Its EXIF is in
 * "mdat", its XMP in "idat", and a video follows. `exifLength` replaces the true one.
 */
export function taggedAvif({ brand = "avif", exifLength } = {}) {
  const item = bytes(u32(6), "Exif\0\0", exif(6));
  const location = (id, method, offset, length) => bytes(u16(id), u16(method), u16(0), u16(1), u32(offset), u32(length));
  const info = (id, type, ...rest) => fullBox("infe", 2, u16(id), u16(0), type, "\0", ...rest);
  const head = (start) => bytes(box("ftyp", brand, u32(0), brand, "mif1miaf"), fullBox("meta", 0,
    fullBox("hdlr", 0, u32(0), "pict", Buffer.alloc(13)),
    fullBox("pitm", 0, u16(1)),
    fullBox("iloc", 1, [0x44, 0], u16(3), location(1, 0, start, RED.length),
      location(2, 0, start + RED.length, exifLength ?? item.length), location(3, 1, 0, XMP.length)),
    fullBox("iinf", 0, u16(3), info(1, "av01"), info(2, "Exif"), info(3, "mime", "application/rdf+xml\0")),
    fullBox("iref", 0, box("cdsc", u16(2), u16(1), u16(1)), box("cdsc", u16(3), u16(1), u16(1))),
    box("iprp",
      box("ipco", fullBox("ispe", 0, u32(16), u32(8)), fullBox("pixi", 0, [3, 8, 8, 8]), box("av1C", [0x81, 0x20, 0, 0]),
        box("colr", "nclx", u16(1), u16(13), u16(6), [0x80]), box("irot", [3])),
      fullBox("ipma", 0, u32(1), u16(1), [5, 1, 2, 0x83, 4, 0x85])),
    box("idat", XMP)));
  return bytes(head(head(0).length + 8), box("mdat", RED, item), box("mpvd", SECRET));
}

/** A video with the tags of Android, Apple, Samsung and editors, and the track of an action camera. */
export function taggedMovie(start = box("ftyp", "mp42\0\0\0\0")) {
  const track = (kind, ...tables) => box("mdia", fullBox("hdlr", 0, u32(0), kind), box("minf", box("stbl", ...tables)));
  const [first, size] = [start.length + 8 + "frames".length, SECRET.length];
  const samples = [
    fullBox("stsd", 0, "gpmd"), fullBox("stsc", 0, ...[2, 1, 1, 1, 2, 2, 1].map(u32)), fullBox("stsz", 0, ...[0, 3, size, size, size].map(u32)),
    fullBox("stco", 0, ...[2, first, first + size + "more frames".length].map(u32)),
  ];
  const tags = fullBox("meta", 0, box("hdlr", "mdir"), box("ilst", box("\xa9nam", "A title"), box("\xa9xyz", SECRET), box("\0\0\0\x01", SECRET)));
  return bytes(start, box("mdat", "frames", SECRET, "more frames", SECRET, SECRET), box("free", SECRET),
    box("moov", box("mvhd"), box("trak", box("tkhd", "matrix"), track("vide"), box("udta", box("loci", SECRET)), box("meta", SECRET)),
      box("trak", track("meta", ...samples)), box("udta", box("\xa9xyz", SECRET), tags), box("meta", box("keys"), box("ilst", SECRET))),
    box("uuid", XMP), u32(1), "sefd", u32(0), u32(16 + size), SECRET);
}
