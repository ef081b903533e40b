// What a person has typed and attached, but not sent. It stays while they are in another room,
// where its uploads go on.

import { type Attachment, type Content, filesOf, MAX_MENTIONS, type Mention } from "../check.js";
import type { Place } from "../options.js";
import type { Options } from "../state/guard.js";
import { keyOf, type Session } from "../state/session.js";
import { mentionedIn } from "../text/mentions.js";
import { enqueue } from "./sending.js";

export interface Upload {
  key: number;
  name: string;
  /** From 0 to 1, if the app reports it. */
  progress?: number;
  /** What to put into the message, once the app has stored the file. */
  done?: Attachment;
  error?: string;
  retry?: () => void;
  /** Exists while the upload is running, and so not after a reload. */
  cancel?: () => void;
}

export interface Draft {
  place: Place;
  text: string;
  /** The people whom the text may mention. */
  people: readonly Mention[];
  uploads: readonly Upload[];
  /** The user has pressed Enter before the uploads were done. */
  isWaiting?: boolean;
}

const EMPTY: Omit<Draft, "place"> = { text: "", people: [], uploads: [] };
/** A block of code whose closing fence ends its last line, as in Slack. Markdown would not close it. */
const UNCLOSED = /^(```[^`\n]*\n(?:(?!```)[^])*[^\s`])```$/gm;

export function draftIn(drafts: readonly Draft[], place: Place): Omit<Draft, "place"> {
  return drafts.findLast((draft) => keyOf(draft.place) === keyOf(place)) ?? EMPTY;
}

export function contentOf(typed: string, files: Attachment[], people: readonly Mention[]): Content {
  const text = typed.trim().normalize().replace(UNCLOSED, "$1\n```");
  const mentions = mentionedIn(text, people).slice(0, MAX_MENTIONS).map(({ id, name }) => ({ id, name }));
  return { text, ...(files.length > 0 && { files }), ...(mentions.length > 0 && { mentions }) };
}

/** Changes a draft. If the user has finished it and no file is missing, it is sent. */
export function updateDraft(session: Session, place: Place, change: Partial<Draft>): void {
  const { drafts } = session;
  const draft = { ...draftIn(drafts.get(), place), ...change, place };
  const files = draft.uploads.flatMap(({ done }) => done ?? []);
  const isReady = draft.isWaiting && files.length === draft.uploads.length;
  const others = drafts.get().filter((other) => keyOf(other.place) !== keyOf(place));
  drafts.set(isReady || (!draft.text && draft.uploads.length === 0) ? others : [...others, draft]);
  if (!isReady) return;
  const content = contentOf(draft.text, files, draft.people);
  if (content.text || content.files) enqueue(session, place, content);
}

/** Adds a file to a draft, and uploads it. */
export function attach(session: Session, place: Place, file: File, options: Options): void {
  const { upload, maxFileBytes = Infinity, labels } = options;
  const key = Math.random();
  const uploads = () => draftIn(session.drafts.get(), place).uploads;
  const update = (state: Partial<Upload>) => updateDraft(session, place, {
    uploads: uploads().map((one) => (one.key === key ? { key, name: file.name, ...state } : one)),
  });

  async function start() {
    const controller = new AbortController();
    let isRunning = true;
    const onProgress = (progress?: number) => isRunning && update({ progress, cancel: () => controller.abort() });
    onProgress();
    try {
      const stored = await upload?.(file, { channel: place.channel, signal: controller.signal, onProgress });
      update({ done: describe(file, stored) });
    } catch (error) {
      // A TypeError is from fetch, or a mistake in the app. Neither is written for users.
      const isReadable = error instanceof Error && !(error instanceof TypeError);
      if (!isReadable) options.report(error, "upload");
      update({ error: (isReadable && error.message) || labels.uploadFailed, retry: () => void start() });
    }
    isRunning = false;
  }

  updateDraft(session, place, { uploads: [...uploads(), { key, name: file.name }] });
  if (file.size > maxFileBytes) update({ error: labels.tooLarge(labels.size(maxFileBytes)) });
  else void start();
}

function describe(file: File, stored: Partial<Attachment> = {}): Attachment {
  const { id, name = file.name, size = file.size, type = file.type } = stored;
  const [valid] = filesOf({ payload: { files: [{ id, name, size, type }] } });
  if (valid) return valid;
  throw new TypeError(`upload: must return { id } with a string of letters, digits, "-", "_" and ".", not ${id}`);
}

export function detach(session: Session, place: Place, { key, done, cancel }: Upload, options: Options): void {
  const uploads = draftIn(session.drafts.get(), place).uploads.filter((upload) => upload.key !== key);
  updateDraft(session, place, { uploads, isWaiting: false });
  cancel?.();
  if (done) options.onDiscardFile?.(done.id);
}
