// Approves each message, reaction and edit before anybody sees it. A modified client can send any
// JSON.

import type { MessageCheck, Verdict } from "@starling/client/backend";
import { checkMessage as checkShape } from "@starling/ui/check";
import { ONLINE, textOf } from "../shared/events.ts";
import { isRude } from "./words.ts";

export function checkMessage(check: MessageCheck): Verdict {
  const reason = checkShape(check).reason ?? objection(check);
  return { accept: !reason, reason };
}

/** Returns why this chat does not allow a well-formed message, if so. */
function objection(check: MessageCheck): string | undefined {
  if (check.channel === ONLINE) return "This is not a room";
  return isRude(textOf(check) ?? "") ? "Please mind your language" : undefined;
}
