import { Room } from "@starling/ui";
import Link from "next/link";
import { notFound } from "next/navigation";
import type { ReactNode } from "react";
import { inquire, makeOffer } from "@/app/actions";
import { channelOf } from "@/chat/rooms";
import { findListing, findUser } from "@/lib/catalog";
import { query } from "@/lib/database";
import { currentUser } from "@/lib/session";

interface Props {
  params: Promise<{ id: string }>;
  searchParams: Promise<{ buyer?: string }>;
}

export default async function ListingPage({ params, searchParams }: Props): Promise<ReactNode> {
  const { id, picture, title, text, price, seller } = findListing((await params).id) ?? notFound();
  const user = await currentUser();
  const isSeller = user?.id === seller.id;
  const [sale] = await query("SELECT FROM sales WHERE listing = $1", [id]);
  const inquiries = await query<{ buyer: string }>("SELECT buyer FROM inquiries WHERE listing = $1 ORDER BY 1", [id]);
  const buyers = inquiries.map(({ buyer }) => buyer).filter((buyer) => isSeller || buyer === user?.id);
  const chosen = (await searchParams).buyer;
  const open = buyers.find((buyer) => buyer === chosen) ?? buyers.at(0);

  return (
    <div className="columns">
      <article className="listing">
        <div className="picture" aria-hidden>{picture}</div>
        <h1>{title}</h1>
        <p>{sale ? "Sold" : `$${price}`} · from {seller.name}</p>
        <p>{text}</p>
        {isSeller && (
          <p className="row">
            {buyers.map((buyer) => <Link key={buyer} href={`?buyer=${buyer}`}>Chat with {findUser(buyer)?.name}</Link>)}
          </p>
        )}
        {open && !isSeller && !sale && (
          <form className="row" action={makeOffer.bind(null, id)}>
            <input name="price" type="number" min={1} max={100_000} defaultValue={price} aria-label="Price" required />
            <button>Make an offer</button>
          </form>
        )}
      </article>
      {open ? <div className="panel"><Room channel={channelOf(id, open)} /></div> : (
        <form className="panel empty" action={inquire.bind(null, id)}>
          {isSeller ? "Nobody has asked yet." : <button>Chat with {seller.name}</button>}
        </form>
      )}
    </div>
  );
}
