// Who people are, for the page and for Starling.

import { signToken } from "@starling/client/backend";
import express from "express";
import type { Directory, Loss, Person, Room } from "../shared/api.ts";
import { Refusal } from "./http.ts";
import { sql, starling, TOKEN_SECRET } from "./services.ts";
import { signedIn, visitor } from "./sign-in.ts";

export const people = express.Router();

// Others see `info` beside the person's messages.
people.get("/token", async (req, res) => {
  const { id, name, avatar } = signedIn(req);
  // A page that was offline may still have the messages of the previous person.
  const owner = req.get("Page-Owner");
  if (owner && owner !== encodeURIComponent(id)) throw new Refusal(401, "Somebody else has signed in.");
  res.json(await signToken(TOKEN_SECRET, { sub: id, info: { name, avatar } }));
});

// Who is signed in, and the names of all people and of this person's rooms.
people.get("/directory", async (req, res) => {
  const id = visitor(req)?.id;
  const everybody = id ? await allPeople() : [];
  const rooms = await sql<Room>(
    `SELECT channel, name, data->>'person' AS person,
       (SELECT min(member) FROM starling.memberships WHERE channel = mine.channel AND role = 'moderator') AS owner,
       name IS NULL AND EXISTS (SELECT FROM starling.messages m
         WHERE m.channel = mine.channel AND type = 'message' AND payload IS NOT NULL) AS "hasMessages"
     FROM starling.memberships mine JOIN chat_rooms USING (channel) WHERE member = $1`, id);
  const losses = await sql<Loss>(
    `SELECT channel, name, is_deleted AS "isDeleted" FROM chat_losses WHERE person = $1 ORDER BY name`, id);
  res.json({ me: everybody.find((person) => person.id === id), people: everybody, rooms, losses } satisfies Directory);
});

function allPeople(): Promise<Person[]> {
  return sql<Person>("SELECT id, name, avatar FROM chat_people ORDER BY name");
}

/**
 * Makes these people's open pages load the directory again. Other pages do so when they connect.
 */
export function refreshPages(ids: string[]): void {
  for (const id of ids) starling.send(id, { type: "directory" }).catch(console.error);
}
