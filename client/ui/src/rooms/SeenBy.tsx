import { type UsedMemberships, useMemberships, useStarling } from "@starling/client/react";
import { useEffect, useState } from "react";
import { Portrait } from "../parts/Avatar.js";
import { useLabels } from "../state/context.js";
import { useCrowd } from "../state/crowd.js";
import { useNames, usePeople } from "../state/people.js";

const MAX_MEMBERS = 500;
/** Gateways only announce what members read while at most this many are present. */
const MAX_ANNOUNCED = 100;
/** Beyond that, the author of the latest message asks at these times after sending it. */
const ASK_MS = [3_000, 10_000, 30_000, 60_000, 120_000, 300_000];

/** Returns all members of a room, or none if it is too large: a count of some would be wrong. */
export function useMembers(name: string | null): UsedMemberships {
  const client = useStarling();
  const [large, setLarge] = useState<string>();
  const followed = name === large ? null : name;
  const members = useMemberships(followed, { limit: MAX_MEMBERS });
  if (followed && (members.more || members.entries.length > MAX_MEMBERS)) setLarge(followed);

  const { reload } = members;
  const hasMembers = members.entries.length > 0;
  useEffect(() => {
    if (!followed || !hasMembers) return undefined;
    const channel = client.channel(followed);
    const timers: ReturnType<typeof setTimeout>[] = [];
    const stopAsking = () => timers.splice(0).forEach(clearTimeout);
    const ask = () => channel.presence.size > MAX_ANNOUNCED && reload();
    const end = channel.on("*", (_, { from, about, signal }) => {
      if (about || signal) return;
      stopAsking();
      if (from === client.status.memberId) timers.push(...ASK_MS.map((ms) => setTimeout(ask, ms)));
    });
    return () => {
      end();
      stopAsking();
    };
  }, [client, followed, hasMembers, reload]);
  return members;
}

export function SeenBy({ channel, ids }: { channel: string; ids: readonly string[] }) {
  const [labels, crowdOf, namesOf, personOf] = [useLabels(), useCrowd(), useNames(), usePeople(channel)];
  if (ids.length === 0) return null;
  const readers = crowdOf(ids, personOf);
  const named = readers.filter(({ name }) => name !== labels.someone);
  return (
    <>
      <span className="st-cut">{labels.seenBy(named.length > 0 ? namesOf(readers) : labels.others(ids.length))}</span>
      {named.slice(0, 3).map((reader) => <Portrait key={reader.id} person={reader} />)}
    </>
  );
}
