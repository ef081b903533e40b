// What a person has typed and attached, but not sent. It stays while they are in another room,
// where its uploads go on, and after a reload.

import { type Attachment, type Content, MAX_FILE_BYTES, MAX_FILE_MB, MAX_TEXT } from "../../shared/events";
import { api, refusalOf } from "../state/chat";
import { me } from "../state/directory";
import { createStore, type Store } from "../state/store";

export interface Upload {
  key: number;
  name: string;
  /** From 0 to 1. */
  progress: number;
  /** What to put into the message, once the backend has the file. */
  done?: Attachment;
  error?: string;
  retry?: () => void;
  cancel?: () => void;
}

export type Draft = Store<{
  text: string;
  uploads: readonly Upload[];
  /** The user has pressed Enter before the uploads were done. */
  isWaiting?: boolean;
}>;

const drafts = new Map<string, Draft>();
let lastKey = 0;

/** Returns the draft for a room's channel, or for the mid of a thread. */
export function draftFor(place: string): Draft {
  const name = `draft ${me?.id} ${place}`;
  const known = drafts.get(name);
  if (known) return known;
  const saved = JSON.parse(sessionStorage.getItem(name) ?? "{}") as Partial<Content> & { unfinished?: string[] };
  const uploads = (saved.files ?? []).map((done): Upload => ({ key: ++lastKey, name: done.name, progress: 1, done }));
  for (const unfinished of saved.unfinished ?? []) {
    uploads.push({ key: ++lastKey, name: unfinished, progress: 0, error: "Not uploaded. Attach it again." });
  }
  const draft: Draft = createStore<ReturnType<Draft["get"]>>({ text: saved.text ?? "", uploads });
  draft.subscribe(() => {
    const unfinished = draft.get().uploads.filter(({ done }) => !done).map((upload) => upload.name);
    try {
      sessionStorage.setItem(name, JSON.stringify({ text: draft.get().text, files: filesIn(draft), unfinished }));
    } catch {
      sessionStorage.removeItem(name); // It is too large to survive a reload.
    }
  });
  drafts.set(name, draft);
  return draft;
}

export const filesIn = (draft: Draft) => draft.get().uploads.flatMap(({ done }) => done ?? []);

/** A block of code whose closing fence ends its last line, as in Slack. Markdown would not close it. */
const UNCLOSED = /^(```[^`\n]*\n(?:(?!```)[^])*[^\s`])```$/gm;

export function contentOf(text: string, files: Attachment[]): Content {
  return { text: text.trim().normalize().replace(UNCLOSED, "$1\n```"), ...(files.length > 0 && { files }) };
}

/** Sends and empties a draft that the user has finished, unless a file is still missing. */
export function sendIfReady(draft: Draft, send: (content: Content) => void): void {
  const { text, uploads, isWaiting } = draft.get();
  if (!isWaiting || uploads.some(({ done }) => !done)) return;
  const content = contentOf(text, filesIn(draft));
  if (content.text || content.files) send(content);
  draft.set({ text: "", uploads: [] });
}

export function tooLong(text: string): string {
  return `This is too long: ${text.length.toLocaleString("en")} of ${MAX_TEXT.toLocaleString("en")} characters.`;
}

/** Adds a file to a draft, and uploads it. */
export function attach(draft: Draft, channel: string, file: File): void {
  const key = ++lastKey;
  draft.set({ ...draft.get(), uploads: [...draft.get().uploads, { key, name: file.name, progress: 0 }] });

  function update(change: Partial<Upload>) {
    const uploads = draft.get().uploads.map((upload) => (upload.key === key ? { ...upload, ...change } : upload));
    draft.set({ ...draft.get(), uploads });
  }

  // Unlike fetch, this reports its progress.
  function start() {
    const request = new XMLHttpRequest();
    request.upload.onprogress = ({ loaded, total }) => update({ progress: loaded / total });
    request.onloadend = () => {
      const { status, responseText } = request;
      if (status === 200) update({ done: JSON.parse(responseText) as Attachment });
      else if (status === 413) update({ error: "This file is too large for the server." });
      else if (status >= 400 && status < 500) update({ error: refusalOf(responseText), retry: start });
      else update({ error: "The upload has failed.", retry: start });
    };
    request.open("POST", `/api/files?${new URLSearchParams({ channel, name: file.name })}`);
    request.send(file);
    update({ progress: 0, error: undefined, retry: undefined, cancel: () => request.abort() });
  }

  if (file.size > MAX_FILE_BYTES) update({ error: `Too large: a file can have up to ${MAX_FILE_MB} MB.` });
  else start();
}

export function detach(draft: Draft, { key, done, cancel }: Upload): void {
  const uploads = draft.get().uploads.filter((upload) => upload.key !== key);
  draft.set({ ...draft.get(), uploads, isWaiting: false });
  cancel?.();
  if (done) release([done]);
}

/** Deletes uploads that no message has. If this fails, the backend does it after a day. */
export function release(files: Attachment[]): void {
  for (const { id } of files) api(`files/${id}`, undefined, { method: "DELETE" }).catch(() => {});
}
