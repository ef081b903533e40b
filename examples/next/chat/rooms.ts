// These take part in the app's transactions: if one rolls back, nobody gets the room or the message.

import type { PoolClient } from "pg";
import type { Listing, User } from "@/lib/catalog";

export const channelOf = (listing: string, buyer: string): string => `chat:${listing}:${buyer}`;

/** Lets only the buyer and the seller in. Each sees the other's name in the room's title. */
export async function openRoom(db: PoolClient, listing: Listing, buyer: User): Promise<void> {
  for (const [member, other] of [[buyer, listing.seller], [listing.seller, buyer]]) {
    await db.query("SELECT starling.set_member($1, $2, data => $3)", [
      channelOf(listing.id, buyer.id), member.id, { title: `${listing.title} · ${other.name}` },
    ]);
  }
}

/** Sends a message without a sender, which only a backend can do. The inbox shows its text. */
export async function announce<Payload extends { text: string }>(
  db: PoolClient, channel: string, type: "offer" | "notice", payload: Payload,
): Promise<void> {
  await db.query("SELECT starling.publish($1, $2, $3::json)", [channel, type, payload]);
}
