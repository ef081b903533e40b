// Approves each message, reaction and edit before anybody sees it. A modified client can send any
// JSON.

import type { MessageCheck, Verdict } from "@starling/client/backend";
import { checkMessage as checkShape } from "@starling/ui/check";
import { filesOf, isActivity, ONLINE, textOf } from "../shared/events";
import { areOwnUploads } from "./files";
import { isRude } from "./words";

export async function checkMessage(check: MessageCheck): Promise<Verdict> {
  const reason = checkShape(check).reason ?? await objection(check);
  return { accept: !reason, reason };
}

/** Returns why this chat does not allow a well-formed message, if so. */
async function objection(check: MessageCheck): Promise<string | undefined> {
  const files = filesOf(check);
  if (check.channel === ONLINE || isActivity(check.channel)) return "This is not a room";
  if (isRude(textOf(check) ?? "")) return "Please mind your language";
  if (files.length > 0 && !await areOwnUploads(files, check)) return "A file is no longer there. Attach it again";
  return undefined;
}
