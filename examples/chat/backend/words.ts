// Which names and words are allowed.

import unhomoglyph from "unhomoglyph";
import { line, Refusal } from "./http.ts";

/**
 * Returns a text for comparisons: without case and invisible characters, and with Latin letters for
 * look-alikes.
 */
function plain(text: string): string {
  const visible = text.normalize("NFKC").replace(/(?!\s)\p{Cc}|\p{DI}/gu, "").replaceAll("\u2800", " ");
  return line(visible).replace(/\P{ASCII}/gu, unhomoglyph).toLowerCase();
}

/** Returns what must differ between two people's names. */
export function loginOf(name: string): string {
  return plain(name).replace(/[i1|]/g, "l").replaceAll("0", "o").replaceAll("rn", "m");
}

export function isRude(text: string): boolean {
  const withoutAccents = text.normalize("NFD").replace(/\p{M}/gu, "");
  // U+202E shows the letters after it in reverse.
  return text.includes("\u202e") || /(?<![a-z])(darn|heck)(?![a-z])/.test(plain(withoutAccents));
}

/** Returns the name of a person or a room from a request, or refuses it. Any script will do. */
export function nameFrom(value: unknown): string {
  const name = line(value);
  const isVisible = /[^\p{C}\p{M}\p{Z}]/u.test(plain(name));
  const disturbsOthers = /[\p{Cc}\p{Cs}\u202a-\u202e\u2066-\u2069]/u.test(name);
  if (name.length > 100 || !isVisible || disturbsOthers || isRude(name)) {
    throw new Refusal(400, "Enter a polite name of up to 100 characters.");
  }
  return name;
}
