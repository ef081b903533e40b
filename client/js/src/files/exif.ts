// Reduces EXIF data to the orientation. All formats of pictures embed it in the same form.

export const viewOf = (bytes: Uint8Array) => new DataView(bytes.buffer, bytes.byteOffset, bytes.length);

/** Returns a few bytes as Latin-1, or fewer at the end. */
export const textAt = (bytes: Uint8Array, at: number, length: number) =>
  String.fromCharCode(...bytes.subarray(at, at + length));

const [ORIENTATION, SHORT, ENTRY_BYTES] = [0x0112, 3, 12];

/**
 * Overwrites EXIF data with some that only has the orientation, followed by zeros. Returns its
 * length, or 0 if a viewer needs none of it, because the picture is upright.
 */
export function blankExif(exif: Uint8Array): number {
  // Some programs copy JPEG's prefix into other formats.
  const orientation = orientationOf(exif.subarray(textAt(exif, 0, 6) === "Exif\0\0" ? 6 : 0));
  const blank = [
    0x4d, 0x4d, 0, 42, 0, 0, 0, 8, // Big-endian, with a directory at byte 8,
    0, 1, ORIENTATION >> 8, ORIENTATION & 0xff, 0, SHORT, 0, 0, 0, 1, 0, orientation, 0, 0, // which has one entry,
    0, 0, 0, 0, // and is the last one.
  ];
  exif.fill(0);
  if (exif.length < blank.length) return 0;
  exif.set(blank);
  return orientation === 1 ? 0 : blank.length;
}

function orientationOf(tiff: Uint8Array): number {
  if (tiff.length < 8) return 1;
  const [view, isLittle] = [viewOf(tiff), textAt(tiff, 0, 2) === "II"];
  const directory = view.getUint32(4, isLittle);
  if (directory + 2 > tiff.length) return 1;
  const end = Math.min(tiff.length, directory + 2 + ENTRY_BYTES * view.getUint16(directory, isLittle));
  for (let at = directory + 2; at + ENTRY_BYTES <= end; at += ENTRY_BYTES) {
    if (view.getUint16(at, isLittle) !== ORIENTATION) continue;
    const isShort = view.getUint16(at + 2, isLittle) === SHORT;
    const value = isShort ? view.getUint16(at + 8, isLittle) : view.getUint32(at + 8, isLittle);
    return value >= 1 && value <= 8 ? value : 1;
  }
  return 1;
}
