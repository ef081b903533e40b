// No state of one person may remain for the next.

import { useStarling } from "@starling/client/react";
import { useEffect, useState } from "react";
import { useMe, useSession } from "./session.js";

/** Returns a key that changes once another member or client is known. It waits because mounting connects a client. */
export function useOwner(): number {
  const [session, me] = [useSession(), useMe()];
  const [owner, setOwner] = useState({ session, me, key: 0 });
  if (owner.session === session && (!me || owner.me === me)) return owner.key;
  const key = owner.session === session && !owner.me ? owner.key : owner.key + 1;
  setOwner({ session, me, key });
  return key;
}

/** Calls a function at each sign-out, to remove what would be shown until the next person comes. */
export function useSignOut(forget: () => void): void {
  const client = useStarling();
  useEffect(() => client.on("reset", forget));
}
