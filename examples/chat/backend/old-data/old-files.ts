// Serves the files that earlier versions of this chat stored in their own tables. Gateways store all
// newer ones. See README.md in this folder.

import { pipeline } from "node:stream/promises";
import express from "express";
import type { Attachment } from "../../shared/events.ts";
import { line, Refusal } from "../http.ts";
import { sql } from "../services.ts";
import { signedIn } from "../sign-in.ts";

const GONE = "This file was deleted, or belongs to a room that you are not in.";

export const oldFiles = express.Router();

oldFiles.get("/files/:id", async (req, res) => {
  const file = await findReadable(line(req.params.id), signedIn(req).id);
  if (!file) throw new Refusal(404, GONE);
  // A browser must never run a file as a page, and must ask again before it shows its copy.
  res.attachment(file.name).set({
    "Content-Type": file.type,
    "Content-Security-Policy": "default-src 'none'; sandbox",
    "X-Content-Type-Options": "nosniff",
    "Cache-Control": "private, no-cache",
    "ETag": `"${file.id}"`,
  });
  if (req.fresh) res.status(304).end();
  else await pipeline(load(file), res.set("Content-Length", `${file.size}`));
});

/**
 * Returns a file if the person is in its room, and its owner's message still lists it. A file that
 * was in a draft during the upgrade has no mid.
 */
async function findReadable(id: string, person: string): Promise<Attachment | undefined> {
  const tables = await sql("SELECT WHERE to_regclass('chat_files') IS NOT NULL");
  if (tables.length === 0) return undefined;
  const [file] = await sql<Attachment>(
    `SELECT id, name, size, type FROM chat_files file JOIN starling.memberships USING (channel)
     WHERE id = $1 AND member = $2 AND size IS NOT NULL AND EXISTS (
       SELECT FROM starling.messages message
       WHERE (mid = file.mid OR file.mid IS NULL AND channel = file.channel
           AND at BETWEEN file.at - interval '1 hour' AND file.at + interval '1 day')
         AND sender = file.owner AND strpos(payload::text, file.id) > 0)`, id, person);
  return file;
}

async function* load({ id, size }: Attachment): AsyncGenerator<Buffer> {
  for (let start = 0; start < size;) {
    const [part] = await sql<{ bytes: Buffer }>(
      "SELECT bytes FROM chat_file_parts WHERE file = $1 AND start = $2", id, start);
    if (!part) throw new Refusal(404, GONE);
    start += part.bytes.length;
    yield part.bytes;
  }
}
