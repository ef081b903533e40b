// REPLACE THIS FILE with your own way to sign in. Here, everybody may create an account, and wrong
// passwords are not limited. The other files only need `visitor` and `signedIn`, and that each
// person has a row in chat_people and the two memberships of `createAccount`.

import { randomUUID, scrypt, timingSafeEqual } from "node:crypto";
import { promisify } from "node:util";
import session from "cookie-session";
import express, { type Request } from "express";
import type { Person } from "../shared/api.ts";
import { GENERAL, ONLINE } from "../shared/events.ts";
import { field, Refusal } from "./http.ts";
import { joinSamples } from "./samples.ts";
import { sql, TOKEN_SECRET } from "./services.ts";
import { loginOf, nameFrom } from "./words.ts";

const TAKEN = "This name is taken, and has another password.";
const SIMILAR = "This name looks too much like that of somebody else.";
const hash = promisify<string, string, number, Buffer>(scrypt);

/** Returns who has sent a request, if anybody is signed in. */
export function visitor(req: Request): Person | undefined {
  const { id, name, avatar } = (req.session ?? {}) as Partial<Person>;
  return id && name && avatar ? { id, name, avatar } : undefined;
}

/** Returns who has sent a request, or refuses it. */
export function signedIn(req: Request): Person {
  const person = visitor(req);
  if (!person) throw new Refusal(401, "Sign in first.");
  return person;
}

export const signIn = express.Router();
signIn.use(session({ name: "chat", secret: TOKEN_SECRET, sameSite: "lax", maxAge: 30 * 24 * 3600_000 }));

// An unknown name creates an account. With `create: false`, the answer is null instead.
signIn.post("/session", express.json(), async (req, res) => {
  const [name, password] = [nameFrom(field(req, "name")), field(req, "password")];
  if (/^(you|server|someone)$/.test(loginOf(name))) throw new Refusal(400, "The page uses this name itself.");
  if (typeof password !== "string" || password.length < 8) throw new Refusal(400, "Use 8 characters or more.");
  let person = await findAccount(name, password);
  if (!person && field(req, "create") !== false) person = await createAccount(name, password, field(req, "avatar"));
  if (person) req.session = { ...person };
  res.json(person ?? null);
});

signIn.delete("/session", (req, res) => {
  req.session = null;
  res.json(null);
});

async function findAccount(name: string, password: string): Promise<Person | undefined> {
  const [known] = await sql<Person & { password: Buffer }>("SELECT * FROM chat_people WHERE login = $1", loginOf(name));
  if (!known) return undefined;
  if (!timingSafeEqual(known.password, await hash(password, known.id, 32))) {
    const isSame = known.name.normalize().toLowerCase() === name.normalize().toLowerCase();
    throw new Refusal(403, isSame ? TAKEN : SIMILAR);
  }
  return { id: known.id, name: known.name, avatar: known.avatar };
}

async function createAccount(name: string, password: string, picture: unknown): Promise<Person | undefined> {
  const number = [1, 2, 3, 4, 5, 6, 7, 8].find((n) => n === picture || `${n}` === picture) ?? 1;
  const person = { id: randomUUID(), name, avatar: `/avatars/${number}.svg` };
  const hashed = await hash(password, person.id, 32);
  const added = await sql(
    `INSERT INTO chat_people VALUES ($1, $2, $3, $4, $5) ON CONFLICT DO NOTHING
     RETURNING starling.set_member($6, id, caught_up => true), starling.add_member($7, id)`,
    person.id, loginOf(name), hashed, name, person.avatar, GENERAL, ONLINE);
  if (added.length === 0) return findAccount(name, password);
  await joinSamples(person);
  return person;
}
