import type { Starling } from "@starling/client";
import { useStatus } from "@starling/client/react";
import { useEffect, useState } from "react";
import { useStable } from "./context.js";

/** A connection that is back within this time is not worth a word. */
const OFFLINE_MS = 2_000;

/** Reports whether the client has been trying to connect for a while. */
export function useOffline(): boolean {
  const { phase, error } = useStatus();
  const isTrying = phase === "waiting" || phase === "connecting";
  const [isLate, setLate] = useState(false);
  useEffect(() => {
    if (!isTrying) return undefined;
    const timer = setTimeout(() => setLate(true), OFFLINE_MS);
    return () => {
      clearTimeout(timer);
      setLate(false);
    };
  }, [isTrying]);
  return isTrying && isLate && (phase === "waiting" || error !== null);
}

/**
 * Calls a function to close what a member has opened, once they are gone. Unlike the event `reset`, it leaves out a
 * client that had given up and connects again as the same member.
 */
export function useMemberGone(client: Pick<Starling, "on" | "status"> | null | undefined, close: () => void): void {
  const onGone = useStable(close);
  useEffect(() => {
    if (!client) return undefined;
    let member = client.status.memberId;
    function end() {
      member = "";
      onGone();
    }
    const stops = [
      client.on("reset", () => (member && client.status.phase === "failed") || end()),
      client.on("status", ({ phase, memberId }) => {
        if (member && (phase === "closed" || (memberId && memberId !== member))) end();
        if (memberId && phase !== "closed") member = memberId;
      }),
    ];
    return () => stops.forEach((stop) => stop());
  }, [client, onGone]);
}
