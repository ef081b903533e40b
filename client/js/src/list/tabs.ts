// A duplicated tab gets a copy of sessionStorage, and so of the unsent messages. To send each of them once, tabs note
// in localStorage what they do with a message. A note has its key, and neither its text nor its author.

import { randomId } from "../base/platform.js";
import { attempt, type Tried } from "./saved.js";

const PREFIX = "starling-key ";
/** The item with the time of the latest note that has expired. */
const EXPIRED = "starling-keys-expired";
const PROBE = "starling-keys-probe";
/** About as many characters as a note takes. */
const NOTE_LENGTH = 200;
/** How long a note is kept. */
const NOTE_MS = 7 * 24 * 60 * 60_000;
// Looking for expired notes reads all of them, so it only happens this often.
const SWEEP_MS = 60 * 60_000;

/** A tab is trying to publish the message. Without `tried`, it was accepted as `mid`, or else taken back. */
interface Deed {
  tried?: Tried;
  mid?: string;
}

export interface Note extends Deed {
  /** Tells it from the message's earlier notes. */
  id: string;
  at: number;
}

const parse = (name: string) => attempt(() => JSON.parse(localStorage.getItem(name)!) as Note | null) ?? undefined;

export const readNote = (key: string): Note | undefined => parse(PREFIX + key);

/** Returns the note's id. Each message has an item of its own, because tabs can't lock the storage. */
export function writeNote(key: string, deed: Deed): string {
  const note: Note = { ...deed, id: randomId(), at: Date.now() };
  attempt(() => localStorage.setItem(PREFIX + key, JSON.stringify(note)));
  return note.id;
}

/** Reports whether the app has filled the storage, so that tabs can't write notes. */
export function isFull(): boolean {
  try {
    localStorage.setItem(PROBE, " ".repeat(NOTE_LENGTH));
    localStorage.removeItem(PROBE);
    return false;
  } catch (error) {
    return (error as Error).name === "QuotaExceededError";
  }
}

/** Returns the time until which notes may be missing. */
export const expiredUntil = (): number => attempt(() => Number(localStorage.getItem(EXPIRED))) || 0;

/** Removes the notes that have expired, unless that was done after sweptAt. Returns the new sweptAt. */
export function sweepNotes(sweptAt: number): number {
  if (Math.abs(Date.now() - sweptAt) < SWEEP_MS) return sweptAt;
  attempt(() => {
    const names = Array.from({ length: localStorage.length }, (_, index) => localStorage.key(index)!);
    for (const name of names.filter((one) => one.startsWith(PREFIX))) {
      const at = parse(name)?.at ?? 0;
      if (Date.now() - at < NOTE_MS) continue;
      localStorage.setItem(EXPIRED, `${Math.max(at, expiredUntil())}`);
      localStorage.removeItem(name);
    }
  });
  return Date.now();
}

/** Calls a function whenever another tab has written a note. */
export function onOtherTab(noted: () => void): void {
  if (typeof document === "undefined") return;
  globalThis.addEventListener?.("storage", ({ key }) => key?.startsWith(PREFIX) && noted());
}
