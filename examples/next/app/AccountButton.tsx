"use client";

import type { ReactNode } from "react";
import { sessionChanged } from "@/chat/Provider";
import { switchAccount } from "./actions";

/** Signs in to an account, or out without one. */
export function AccountButton({ account, children }: { account?: string; children: ReactNode }): ReactNode {
  const action = () => switchAccount(account).then(() => sessionChanged(account ? "in" : "out"));
  return <form action={action}><button>{children}</button></form>;
}
