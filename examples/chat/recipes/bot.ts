// A bot that answers "!time". The chat does not use this file. To do so, call `answerCommand` in
// backend/webhooks.ts, and add `client_event` to the webhook's events in cluster.yaml.

import type { WebhookEvent } from "@starling/client/backend";
import { starling } from "../backend/services.ts";
import { textOf } from "../shared/events.ts";

/** Only the messages of clients cause `client_event`, so a bot never answers itself. */
export async function answerCommand(event: WebhookEvent): Promise<void> {
  if (event.type !== "client_event" || event.message.type !== "message" || textOf(event.message) !== "!time") return;
  const text = `It is **${new Date(event.ts).toUTCString()}**.`;
  await starling.publish(
    event.channel,
    { type: "message", from: "clock", info: { name: "Clock" }, payload: { text }, about: event.message.about },
    { idempotencyKey: `clock-${event.id}` }, // A repeated webhook must not cause a second answer.
  );
}
