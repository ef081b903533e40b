// The work in the background. It deletes what nobody can read any more, indexes messages, and
// catches up on webhooks that the backend has missed.

import { setTimeout as sleep } from "node:timers/promises";
import { cleanUpActivity } from "./activity";
import { cleanUpFiles } from "./files";
import { updateIndex } from "./search-index";
import { sql, starling } from "./services";
import { catchUp } from "./webhooks";

/** Gateways accept messages for up to a second after a removal, and a check can take two more. */
const LAST_MESSAGES_MS = 3_000;
/** The webhook of a newer message may still be on its way. */
const WEBHOOK_MS = 10_000;
const [MINUTE_MS, HOUR_MS] = [60_000, 3600_000];
const JOBS = [cleanUpActivity, cleanUpFiles, emptyDeletedRooms].map(oneAtATime);

/** Runs all jobs now, and then regularly. */
export function startJobs(): void {
  // After an outage, gateways may store their messages just after a run. So the next one overlaps.
  let [since, next] = [Date.now() - HOUR_MS, Date.now() - HOUR_MS];
  const catchUpOnMentions = oneAtATime(async () => {
    const until = Date.now() - WEBHOOK_MS;
    await catchUp(new Date(since), new Date(until));
    [since, next] = [next, until];
  });
  repeat(catchUpOnMentions, MINUTE_MS);
  repeat(oneAtATime(updateIndex), HOUR_MS);
  repeat(cleanUp, HOUR_MS);
}

function repeat(start: () => void, everyMs: number): void {
  start();
  setInterval(start, everyMs);
}

/** Starts to clean up in the background. What fails is left for the next time. */
export function cleanUp(): void {
  for (const start of JOBS) start();
}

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
