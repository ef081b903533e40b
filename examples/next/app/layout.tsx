import { UnreadBadge } from "@starling/ui";
import type { Metadata } from "next";
import Link from "next/link";
import type { ReactNode } from "react";
import { Provider } from "@/chat/Provider";
import { currentUser } from "@/lib/session";
import { AccountButton } from "./AccountButton";
import "./style.css";

export const metadata: Metadata = { title: "Market", icons: "data:," };

export default async function Layout({ children }: { children: ReactNode }): Promise<ReactNode> {
  const user = await currentUser();
  return (
    <html lang="en">
      <body>
        <Provider url={`${process.env.STARLING_URL}/ws`} user={user?.id}>
          <nav className="bar" aria-label="Site">
            <Link href="/" className="brand">Market</Link>
            {user && <Link href="/inbox">Inbox <UnreadBadge /></Link>}
            {user ? <AccountButton>Sign out {user.name}</AccountButton> : <Link href="/sign-in">Sign in</Link>}
          </nav>
          <main className="page">{children}</main>
        </Provider>
      </body>
    </html>
  );
}
