// The index for search. Gateways' tables must not have one on their payloads, so it is a table of
// ours, with numbers for the pieces of each text. It only suggests messages: search.ts checks them,
// and reads those that are not indexed yet.

import { piecesOf } from "../shared/patterns";
import { slowSql, sql } from "./services";

/** How late gateways may store a message. A later one is only found after the next update. */
const LATE_MS = 3600_000;
const BATCH = 200;

/**
 * The payload without \u0000 and halves of surrogate pairs, on which PostgreSQL's operators fail.
 */
const PAYLOAD = String.raw`CASE WHEN strpos(payload::text, '\u') = 0 THEN payload ELSE regexp_replace(payload::text,
  '(\\\\|\\ud[89ab]..\\ud[c-f]..)|\\u(?:0000|d[89a-f]..)', '\1', 'gi')::json END`;
/** A message's text, and the names of its files. */
export const TEXT = `CASE WHEN strpos(payload::text, '"files"') = 0 THEN ${PAYLOAD}->>'text' ELSE
  concat_ws(' ', ${PAYLOAD}->>'text', (SELECT string_agg(file->>'name', ' ') FROM json_array_elements(
    CASE WHEN json_typeof(${PAYLOAD}->'files') = 'array' THEN ${PAYLOAD}->'files' END) file)) END`;

/** The messages that the index lacks, or has from before an edit. */
const MISSING = `SELECT mid, channel, at, rev, ${TEXT} AS text FROM starling.messages message
  WHERE type = 'message' AND payload IS NOT NULL
    AND NOT EXISTS (SELECT FROM chat_search WHERE mid = message.mid AND rev = message.rev)`;

interface Missing {
  mid: string;
  channel: string;
  at: Date;
  rev: string;
  text: string | null;
}

/** Indexes what is missing, and forgets what is gone. It also catches up on missed webhooks. */
export async function updateIndex(): Promise<void> {
  for (const { channel } of await sql<{ channel: string }>("SELECT channel FROM chat_rooms")) await indexRoom(channel);
  await slowSql(
    `DELETE FROM chat_search entry
     WHERE NOT EXISTS (SELECT FROM starling.messages WHERE mid = entry.mid AND payload IS NOT NULL)`);
  await slowSql("ANALYZE chat_search"); // PGlite never does that.
}

export async function indexMessage(mid: string): Promise<void> {
  await store(await sql<Missing>(`${MISSING} AND mid = $1`, mid));
}

export async function unindexMessage(mid: string): Promise<void> {
  await sql("DELETE FROM chat_search WHERE mid = $1", mid);
}

/** Indexes a room, and then records for which time the index is complete. */
async function indexRoom(channel: string): Promise<void> {
  const until = new Date(Date.now() - LATE_MS);
  let from: Date | "-infinity" | undefined = "-infinity";
  while (from) {
    const batch: Missing[] = await slowSql(
      `${MISSING} AND channel = $1 AND at >= $2 ORDER BY at LIMIT $3`, channel, from, BATCH);
    await store(batch);
    from = batch[BATCH - 1]?.at;
  }
  await sql(
    `INSERT INTO chat_search_spans
     SELECT channel, least((SELECT min(at) FROM chat_search WHERE channel = $1), $2), $2
     FROM chat_rooms WHERE channel = $1
     ON CONFLICT (channel) DO UPDATE SET since = excluded.since, until = excluded.until`, channel, until);
}

async function store(messages: Missing[]): Promise<void> {
  if (messages.length === 0) return;
  const rows = messages.map(({ text, ...message }) => ({ ...message, pieces: piecesOf(text ?? "") }));
  await slowSql(
    `INSERT INTO chat_search AS entry SELECT * FROM json_populate_recordset(NULL::chat_search, $1)
     ON CONFLICT (mid) DO UPDATE SET rev = excluded.rev, pieces = excluded.pieces WHERE entry.rev < excluded.rev`,
    JSON.stringify(rows));
}
