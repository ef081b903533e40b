import Link from "next/link";
import type { ReactNode } from "react";
import { listings } from "@/lib/catalog";

export default function Home(): ReactNode {
  return (
    <>
      <h1>For sale</h1>
      <div className="columns">
        {listings.map(({ id, picture, title, price, seller }) => (
          <Link key={id} href={`/listings/${id}`} className="listing">
            <div className="picture" aria-hidden>{picture}</div>
            <h2>{title}</h2>
            <p>${price} · from {seller.name}</p>
          </Link>
        ))}
      </div>
    </>
  );
}
