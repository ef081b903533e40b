// The gateway deletes an upload that no message lists after a day. A draft or a queued message can wait longer.

import { fileAddress } from "@starling/client/files";
import type { OutboxItem } from "@starling/client/sharing";
import { type Attachment, type Content, fieldsOf, filesOf } from "../check.js";
import type { Session } from "../state/session.js";
import type { Unlisted } from "../state/work.js";
import { removeDraft, updateDraft, updateUpload } from "./drafts.js";
import { whenUploaded, withFiles } from "./sending.js";

/** Far below a day, because a device's clock can be changed. */
const FRESH_MS = 60 * 60_000;
const RETRY_MS = 5_000;

const isFresh = ({ at, again }: Unlisted) => again && Math.abs(Date.now() - at) < FRESH_MS;

/** Only the tab of an upload has a note of it. In others, the id tells a gateway's file from one of the app. */
function oldUpload({ unlisted, client }: Session, { ts }: OutboxItem, id: string): Unlisted | undefined {
  const own = unlisted.get().find((one) => one.id === id);
  if (own) return isFresh(own) ? undefined : own;
  const isOld = Date.now() - ts >= FRESH_MS && client.offers("files") && /^[a-z2-7]{26}$/.test(id);
  return isOld ? { id, key: Math.random(), at: ts } : undefined;
}

/** Returns a `prepare` if a message has uploads that are old, or from before a reload. It rejects if one is lost. */
export function renewing(session: Session, item: OutboxItem): (() => Promise<Content>) | undefined {
  const files = filesOf(item).map((done) => ({ done, old: oldUpload(session, item, done.id) }));
  if (!files.some(({ old }) => old)) return undefined;
  return async () => {
    const uploads = files.map(({ done, old }) => ({ key: old?.key ?? Math.random(), name: done.name, done }));
    updateDraft(session, { place: { channel: item.channel, thread: item.about }, sent: item.key }, { uploads });
    for (const { done, old } of files) if (old) void renew(session, item.channel, done, old);
    const draft = await whenUploaded(session, item);
    removeDraft(session, draft);
    return withFiles(item, draft);
  };
}

/** Asks until the gateway says whether it has a file. If not, the file is uploaded again, or else marked as lost. */
async function renew(session: Session, channel: string, done: Attachment, { key, again }: Unlisted): Promise<void> {
  const controller = new AbortController();
  updateUpload(session, key, { done, cancel: () => controller.abort() });
  const ask = async (id?: string) => id && fileAddress(session.client.channel(channel), { id, fresh: true });
  while (!controller.signal.aborted) {
    try {
      await Promise.all([done.id, done.preview].map(ask));
      return updateUpload(session, key, { done });
    } catch (error) {
      const isGone = /^(not_found|forbidden|bad_request|unsupported)$/.test(String(fieldsOf(error).code));
      if (isGone && !controller.signal.aborted) return again ? again() : updateUpload(session, key, {});
    }
    await new Promise((resume) => setTimeout(resume, RETRY_MS));
  }
}

/** Forgets the files that no draft or queued message has any more, and so frees their bytes. */
export function forgetListed({ unlisted, drafts, outbox }: Session): void {
  const attached = drafts.get().flatMap(({ uploads }) => uploads.map(({ done }) => done));
  const files = [...attached, ...outbox.items.flatMap(filesOf)];
  unlisted.set(unlisted.get().filter(({ id }) => files.some((file) => file?.id === id)));
}
