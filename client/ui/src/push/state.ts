// The components of a client share one registration for pushes.

import { Push, type PushState, webPush } from "@starling/client/push";
import { useStarling } from "@starling/client/react";
import { useEffect, useState } from "react";
import { useOptions } from "../state/context.js";
import { useOffers } from "../state/offers.js";

const pushes = new WeakMap<object, Push>();

/** Keeps this browser registered if its member has turned pushes on. */
export function usePush(): { push?: Push; state: PushState } {
  const [client, { push: isWanted = true, pushWorker, report }] = [useStarling(), useOptions()];
  const isOffered = useOffers("push") && isWanted;
  const [current, setCurrent] = useState<{ push: Push; state: PushState }>();
  useEffect(() => {
    if (!isOffered) return undefined;
    const push = pushes.get(client) ?? new Push(client, webPush(pushWorker));
    pushes.set(client, push);
    const update = () => setCurrent({ push, state: push.state });
    const ends = [push.on("change", update), push.on("error", (error) => report(error, "push"))];
    update();
    return () => {
      for (const end of ends) end();
      setCurrent(undefined);
    };
  }, [client, isOffered]);
  return current ?? { state: "unavailable" };
}
