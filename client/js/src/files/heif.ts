// Overwrites the metadata of HEIC and AVIF files (ISO 23008-12). Nothing can be cut out, because
// their tables have positions in the file. The orientation and colours are properties, which stay.

import { blankBox, bodyOf, boxesIn, Reader } from "./boxes.js";
import { blankExif, textAt } from "./exif.js";
import { blankTags } from "./movie.js";

const PICTURE_BOXES = new Set(["ftyp", "meta", "mdat", "moov"]);
const EMPTY_XMP = '<x:xmpmeta xmlns:x="adobe:ns:meta/"><rdf:RDF xmlns:rdf="http://www.w3.org/1999/02/22-rdf-syntax-ns#"/>'
  + "</x:xmpmeta>";

interface Part {
  type: string;
  part: Uint8Array;
  isFirst: boolean;
}

/** Returns the file without metadata, or undefined if it cannot tell where that is. */
export function blankHeif<B extends Uint8Array>(bytes: B): { bytes: B; mayMove: boolean } | undefined {
  let [end, mayMove, hasItems] = [0, false, false];
  try {
    for (const { type, whole, body } of boxesIn(bytes)) {
      end += whole.length;
      mayMove ||= type === "moov";
      if (type === "moov") {
        blankTags(body);
      } else if (type === "meta") {
        if (hasItems) return undefined;
        hasItems = true;
        blankItems(bytes, body.subarray(4));
      } else if (!PICTURE_BOXES.has(type)) {
        blankBox({ type, whole, body }); // For example, the video of a motion photo.
      }
    }
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
  bytes.fill(0, end);
  return hasItems ? { bytes, mayMove } : undefined;
}

function blankItems(file: Uint8Array, meta: Uint8Array): void {
  let total = 0;
  for (const { type, part, isFirst } of metadataIn(file, meta)) {
    // Without a limit, many items in the same place would take minutes.
    total += part.length;
    if (total > file.length) throw new RangeError("items overlap");
    if (type === "mime") {
      part.fill(0x20);
      if (isFirst && part.length >= EMPTY_XMP.length) new TextEncoder().encodeInto(EMPTY_XMP, part);
    } else if (isFirst && part.length >= 4) {
      // The item begins with the length of a prefix, which is "Exif\0\0" or nothing.
      const start = 4 + new Reader(part).number(4);
      if (textAt(part, 4, start === 10 ? 6 : 0) !== "Exif\0\0") part.fill(0, 4, start);
      blankExif(part.subarray(start));
    } else {
      part.fill(0);
    }
  }
}

/** Returns the types of the EXIF and XMP items, by their ids. */
function metadataTypes(meta: Uint8Array): Map<number, string> {
  const list = bodyOf(meta, "iinf");
  const types = new Map<number, string>();
  for (const { body } of boxesIn(list.subarray(list[0] === 0 ? 6 : 8))) {
    const reader = new Reader(body);
    const version = reader.version();
    if (version < 2) throw new RangeError("item has no type");
    const id = reader.number(version === 2 ? 2 : 4);
    const type = textAt(reader.take(6), 2, 4);
    if (type === "Exif" || type === "mime") types.set(id, type);
  }
  return types;
}

/** Yields the bytes of the EXIF and XMP items. An item can have several parts. */
function* metadataIn(file: Uint8Array, meta: Uint8Array): Generator<Part> {
  const types = metadataTypes(meta);
  const reader = new Reader(bodyOf(meta, "iloc"));
  const version = reader.version();
  const [offsetBytes, lengthBytes] = reader.halves();
  const [baseBytes, reserved] = reader.halves();
  const [indexBytes, idBytes] = [version > 0 ? reserved : 0, version < 2 ? 2 : 4];
  let inline: Uint8Array | undefined;
  for (let items = reader.number(idBytes); items > 0; items--) {
    const type = types.get(reader.number(idBytes));
    const method = version > 0 ? reader.number(2) & 15 : 0;
    const [otherFile, base, parts] = [reader.number(2), reader.number(baseBytes), reader.number(2)];
    if (!type) {
      reader.take(parts * (indexBytes + offsetBytes + lengthBytes));
      continue;
    }
    if (method > 1 || otherFile !== 0) throw new RangeError("item is in another item or file");
    const source = method === 0 ? file : (inline ??= bodyOf(meta, "idat"));
    for (let i = 0; i < parts; i++) {
      reader.take(indexBytes);
      const [start, length] = [base + reader.number(offsetBytes), reader.number(lengthBytes)];
      if (length === 0) throw new RangeError("item has no length");
      yield { type, part: source.subarray(start, start + length), isFirst: i === 0 };
    }
  }
}
