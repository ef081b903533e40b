// Empties deleted rooms in the background.

import { setTimeout as sleep } from "node:timers/promises";
import { sql, starling } from "./services.ts";

/** Gateways accept messages for up to a second after a removal, and a check can take two more. */
const LAST_MESSAGES_MS = 3_000;

/** Starts to empty the deleted rooms in the background. What fails is left for the next time. */
export const cleanUp = oneAtATime(emptyDeletedRooms);

/** Gateways have copies of messages in memory, so they must do the deleting. */
async function emptyDeletedRooms(): Promise<void> {
  const rooms = await sql<{ channel: string }>("SELECT channel FROM chat_deleted_rooms");
  if (rooms.length > 0) await sleep(LAST_MESSAGES_MS);
  for (const { channel } of rooms) {
    await starling.deleteChannelMessages(channel);
    await sql("DELETE FROM chat_deleted_rooms WHERE channel = $1", channel);
  }
}

/**
 * Returns a function that starts a job. While the job runs, any number of calls start it once more.
 */
function oneAtATime(job: () => Promise<void>): () => void {
  let last = Promise.resolve();
  let isWaiting = false;
  return () => {
    if (isWaiting) return;
    isWaiting = true;
    last = last.then(() => {
      isWaiting = false;
      return job();
    }).catch(console.error);
  };
}
