import { useStatus } from "@starling/client/react";
import { useEffect, useState } from "react";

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
