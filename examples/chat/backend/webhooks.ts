// Handles what gateways report. Events can repeat, and an edit can overtake its message, so an
// event only says which message to look at. If a handler throws, gateways send the event again.

import { setTimeout as sleep } from "node:timers/promises";
import type { WebhookEvent } from "@starling/client/backend";
import { mailUnread } from "./mail";
import { indexMessage, unindexMessage } from "./search-index";
import { sql } from "./services";

export async function handleEvent(event: WebhookEvent): Promise<void> {
  if (event.type === "messages_unread") {
    await mailUnread(event);
  } else if (event.type === "message_deleted") {
    // While the database still has the text, another request could index it again.
    await waitUntilStored(
      "SELECT WHERE NOT EXISTS (SELECT FROM starling.messages WHERE mid = $1 AND payload IS NOT NULL)", event.mid);
    await unindexMessage(event.mid);
  } else if (event.type === "message_edited" && event.message.type === "message") {
    await waitUntilStored(
      "SELECT FROM starling.messages WHERE mid = $1 AND (rev >= $2 OR payload IS NULL)", event.mid, event.rev);
    await indexMessage(event.mid);
  }
}

/** Waits until a query about a message has a row. A webhook can be faster than the database. */
async function waitUntilStored(query: string, mid: string, ...values: unknown[]): Promise<void> {
  for (let waitMs = 20; waitMs < 1_000; waitMs *= 2) {
    if ((await sql(query, mid, ...values)).length > 0) return;
    await sleep(waitMs);
  }
  throw new Error(`the change of message ${mid} is not stored yet`);
}
