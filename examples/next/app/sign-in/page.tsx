import type { ReactNode } from "react";
import { users } from "@/lib/catalog";
import { AccountButton } from "../AccountButton";

export default function SignIn(): ReactNode {
  return (
    <>
      <h1>Choose a sample account</h1>
      <div className="row">
        {users.map(({ id, name }) => <AccountButton key={id} account={id}>{name}</AccountButton>)}
      </div>
    </>
  );
}
