"use server";

// Browsers can call these with any arguments, so each checks who may do what.

import { refresh } from "next/cache";
import { notFound } from "next/navigation";
import { announce, channelOf, openRoom } from "@/chat/rooms";
import { findListing, findUser } from "@/lib/catalog";
import { transaction } from "@/lib/database";
import { endSession, requireUser, startSession } from "@/lib/session";

export interface Terms { listing: string; buyer: string; price: number }

/** Signs out, and then in if it gets an account. */
export async function switchAccount(account?: string): Promise<void> {
  await endSession();
  if (account) await startSession(findUser(account) ?? notFound());
}

export async function inquire(id: string): Promise<void> {
  const buyer = await requireUser();
  const listing = findListing(id);
  if (!listing || listing.seller.id === buyer.id) notFound();
  await transaction(async (db) => {
    await db.query("INSERT INTO inquiries VALUES ($1, $2) ON CONFLICT DO NOTHING", [id, buyer.id]);
    await openRoom(db, listing, buyer);
  });
  refresh();
}

export async function makeOffer(listing: string, form: FormData): Promise<void> {
  const { id: buyer, name } = await requireUser();
  const price = Number(form.get("price"));
  if (!Number.isInteger(price) || price < 1 || price > 100_000) throw new Error("price: must be 1 to 100000");
  await transaction(async (db) => {
    const { rowCount } = await db.query(
      "UPDATE inquiries SET offer = $3 WHERE listing = $1 AND buyer = $2 AND $1 NOT IN (SELECT listing FROM sales)",
      [listing, buyer, price],
    );
    if (!rowCount) return;
    await announce(db, channelOf(listing, buyer), "offer", { listing, buyer, price, text: `${name} offers $${price}` });
  });
  refresh();
}

/** Returns the text to show in place of the button. */
export async function acceptOffer({ listing, buyer, price }: Terms): Promise<string> {
  const seller = await requireUser();
  if (findListing(listing)?.seller.id !== seller.id) notFound();
  const isSold = await transaction(async (db) => {
    const { rowCount } = await db.query(
      "INSERT INTO sales SELECT * FROM inquiries WHERE (listing, buyer, offer) = ($1, $2, $3) ON CONFLICT DO NOTHING",
      [listing, buyer, price],
    );
    if (rowCount) await announce(db, channelOf(listing, buyer), "notice", { text: `Sold for $${price}` });
    return rowCount === 1;
  });
  refresh();
  return isSold ? "Accepted" : "No longer open";
}
