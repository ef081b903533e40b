"use client";

import type { ReactNode } from "react";
import { sessionChanged } from "@/chat/Provider";
import { switchAccount } from "./actions";

/** Signs in to an account, or out without one. */
export function AccountButton({ account, children }: { account?: string; children: ReactNode }): ReactNode {
  return <form action={() => switchAccount(account).then(sessionChanged)}><button>{children}</button></form>;
}
