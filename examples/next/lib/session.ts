// Replace this with your app's sign-in. Here, everybody can choose any account.

import { cookies } from "next/headers";
import { redirect } from "next/navigation";
import { findUser, type User } from "./catalog";
import { query } from "./database";

const COOKIE = "market-session";

export async function currentUser(): Promise<User | undefined> {
  const id = (await cookies()).get(COOKIE)?.value;
  if (!id) return undefined;
  const [session] = await query<{ account: string }>("SELECT account FROM sessions WHERE id = $1", [id]);
  return findUser(session?.account);
}

export async function requireUser(): Promise<User> {
  return await currentUser() ?? redirect("/sign-in");
}

export async function startSession(user: User): Promise<void> {
  const id = crypto.randomUUID();
  await query("INSERT INTO sessions VALUES ($1, $2)", [id, user.id]);
  (await cookies()).set(COOKIE, id, { httpOnly: true, sameSite: "lax" });
}

export async function endSession(): Promise<void> {
  await query("DELETE FROM sessions WHERE id = $1", [(await cookies()).get(COOKIE)?.value]);
}
