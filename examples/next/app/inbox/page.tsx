import { Chat } from "@starling/ui";
import type { ReactNode } from "react";
import { requireUser } from "@/lib/session";

export default async function Inbox(): Promise<ReactNode> {
  await requireUser();
  return <div className="panel"><Chat /></div>;
}
