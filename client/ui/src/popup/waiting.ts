import { useOffline } from "../state/connection.js";
import { useSession } from "../state/current.js";
import { useStore } from "../state/store.js";

/** Reports whether a message is waiting for the connection in a room, or without one, in any. */
export function useWaiting(room: string | undefined): boolean {
  const [unsent, isOffline] = [useStore(useSession().unsent), useOffline()];
  const messages = unsent.filter(({ type, channel }) => type === "message" && channel === (room ?? channel));
  return isOffline && messages.some(({ status }) => status === "sending");
}
