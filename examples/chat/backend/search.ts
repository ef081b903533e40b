// Finds parts of words in a person's rooms. An index of words can't do that, least of all in
// scripts without spaces. Results come from the messages themselves, with the person's rights at
// that time, so an outdated index reveals nothing.

import express from "express";
import { MAX_RESULTS, type Stored } from "../shared/api";
import { patternsOf, piecesOf, wordsOf } from "../shared/patterns";
import { line } from "./http";
import { TEXT } from "./search-index";
import { slowSql } from "./services";
import { signedIn } from "./sign-in";

// A statement covers this time, or this many suggestions of the index. So searches take turns, and
// an abandoned one ends soon.
const STEP_MS = 7 * 24 * 3600_000;
const STEP_MESSAGES = 500;

const COLUMNS = "channel, mid, about, sender, info, at, payload";
/** JSON without escapes has its texts as they are, so most payloads need no parsing. */
const MATCHES = `CASE WHEN strpos(payload::text, chr(92)) > 0 OR payload::text ~ ALL($2) THEN ${TEXT} ~ ALL($2) END`;
/** The times before and after those that are indexed, in each of a person's rooms. */
const UNINDEXED = `(SELECT channel, span.*
  FROM starling.memberships LEFT JOIN chat_search_spans indexed USING (channel),
  LATERAL (VALUES ('-infinity', indexed.since), (coalesce(indexed.until, '-infinity'), 'infinity')) span (since, until)
  WHERE member = $1 AND span.until IS NOT NULL) span`;

type Found = Omit<Stored, "at"> & { at: Date };

interface Search {
  person: string;
  query: string;
  isWanted(this: void): boolean;
}

export const search = express.Router();

/**
 * Each person's last search. The next one waits for it, so that nobody can crowd out the others.
 */
const turns = new Map<string, Promise<unknown>>();

search.get("/search", async (req, res) => {
  const [person, query] = [signedIn(req).id, line(req.query.q)];
  const found = Promise.resolve(turns.get(person))
    .then(() => find({ person, query, isWanted: () => !req.socket.destroyed }));
  turns.set(person, found.then(() => {}, () => {}));
  res.json(await found);
});

async function find(wanted: Search): Promise<Found[]> {
  if (wordsOf(wanted.query).length === 0) return [];
  // In this order, a message that is indexed meanwhile is found twice instead of never.
  const found = [...await findUnindexed(wanted), ...await findIndexed(wanted)];
  const once = new Map(found.map((message) => [message.mid, message]));
  return [...once.values()].sort((a, b) => b.at.getTime() - a.at.getTime()).slice(0, MAX_RESULTS);
}

/** Checks the messages that have all pieces of the query, newest first. */
async function findIndexed({ person, query, isWanted }: Search): Promise<Found[]> {
  const [patterns, pieces] = [patternsOf(query), piecesOf(wordsOf(query).join(" "))];
  const found: Found[] = [];
  // With joins instead of this list and MATERIALIZED, PostgreSQL reads all messages of the rooms.
  const rooms = await slowSql<{ channel: string }>(
    "SELECT channel FROM starling.memberships WHERE member = $1", person);
  let last: { at: Date | "infinity"; mid: string } | undefined = { at: "infinity", mid: "" };
  while (last && found.length < MAX_RESULTS && isWanted()) {
    const suggested: { at: Date; mid: string }[] = await slowSql(
      `SELECT at, mid FROM chat_search WHERE channel = ANY($1) AND pieces @> $2
         AND (at, mid) < ($3, $4) ORDER BY at DESC, mid DESC LIMIT $5`,
      rooms.map(({ channel }) => channel), pieces, last.at, last.mid, STEP_MESSAGES);
    found.push(...await slowSql<Found>(
      `WITH suggested AS MATERIALIZED (SELECT ${COLUMNS} FROM starling.messages WHERE mid = ANY($3))
       SELECT ${COLUMNS} FROM suggested JOIN starling.memberships USING (channel)
       WHERE member = $1 AND ${MATCHES} ORDER BY at DESC LIMIT $4`,
      person, patterns, suggested.map(({ mid }) => mid), MAX_RESULTS));
    last = suggested[STEP_MESSAGES - 1];
  }
  return found;
}

/** Reads the messages that the index may lack, newest first. Usually, these are the latest ones. */
async function findUnindexed({ person, query, isWanted }: Search): Promise<Found[]> {
  const found: Found[] = [];
  let before: Date | "infinity" = "infinity";
  while (found.length < MAX_RESULTS && isWanted()) {
    const newest = await newestTime(person, before);
    if (!newest) break;
    const since = new Date(newest.getTime() - STEP_MS);
    found.push(...await slowSql<Found>(
      `SELECT message.* FROM ${UNINDEXED} CROSS JOIN LATERAL (
         SELECT ${COLUMNS} FROM starling.messages
         WHERE channel = span.channel AND at >= greatest(span.since, $3) AND at < least(span.until, $4)
           AND type = 'message' AND ${MATCHES} ORDER BY at DESC LIMIT $5) message
       ORDER BY at DESC LIMIT $5`, person, patternsOf(query), since, before, MAX_RESULTS));
    before = since;
  }
  return found;
}

/** Returns when the last unindexed message before a time was sent in a person's rooms. */
async function newestTime(person: string, before: Date | "infinity"): Promise<Date | undefined> {
  const [row] = await slowSql<{ at: Date | null }>(
    `SELECT max((SELECT max(at) FROM starling.messages
       WHERE channel = span.channel AND at >= span.since AND at < least(span.until, $2))) AS at
     FROM ${UNINDEXED}`, person, before);
  return row?.at ?? undefined;
}
