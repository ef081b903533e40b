// Shows what has failed outside of the lists on the page.

import { summaryOf } from "../check.js";
import { placeOfMessage } from "../messages/lists.js";
import type { Place, RoomInfo } from "../options.js";
import { TextButton } from "../parts/Icon.js";
import { PlaceLink } from "../parts/PlaceLink.js";
import { useLabels } from "../state/context.js";
import { isolate } from "../state/people.js";
import { keyOf, useSession } from "../state/session.js";
import { useStore } from "../state/store.js";
import { outcomeOf, reasonOf } from "./changes.js";
import type { Problem } from "./Outbox.js";

/** Links to the rooms in which something has failed. The open room shows its own messages. */
export function Problems({ rooms, open }: { rooms: readonly RoomInfo[]; open: string | undefined }) {
  const [session, labels] = [useSession(), useLabels()];
  const [problems, changes] = [useStore(session.problems), useStore(session.changes)];
  const stuck = useStore(session.drafts).filter(({ place, isWaiting, uploads }) => (
    isWaiting && place.channel !== open && uploads.some(({ done, cancel }) => !done && !cancel)));

  function link(to: Place, outcome: string) {
    const room = rooms.find(({ channel }) => channel === to.channel);
    return room && (
      <PlaceLink key={JSON.stringify(to)} className="st-unsent" to={to}>
        <span className="st-error" role="alert">{labels.inRoom(outcome, isolate(room.title))}</span>
      </PlaceLink>
    );
  }

  return (
    <>
      {problems.map((problem) => (problem.isRefused
        ? problem.place.channel !== open && <Failed key={keyOf(problem.place)} {...problem} />
        : link(problem.place, labels.notSent)))}
      {stuck.map(({ place }) => link(place, labels.notSent))}
      {changes.map((change) => change.error && link(placeOfMessage(change.channel, change), outcomeOf(change, labels)))}
    </>
  );
}

/** The failed messages of a room that no list shows, with their texts to copy. */
export function FailedIn({ channel }: { channel: string }) {
  const problems = useStore(useSession().problems).filter(({ place }) => place.channel === channel);
  return problems.map((problem) => <Failed key={keyOf(problem.place)} {...problem} />);
}

function Failed({ failed, isRefused, writer }: Problem) {
  const labels = useLabels();
  return (
    <div className="st-unsent">
      <div className="st-error" role="alert">
        {isRefused ? labels.stranded : labels.because(labels.notSent, reasonOf(failed[0]?.error, labels))}
      </div>
      <blockquote className="st-lost" dir="auto" tabIndex={0}>{failed.map(summaryOf).join("\n")}</blockquote>
      {!isRefused && <TextButton onClick={() => failed.forEach((one) => writer.retry(one))}>{labels.retry}</TextButton>}
      <TextButton onClick={() => failed.forEach((one) => writer.discard(one))}>{labels.discard}</TextButton>
    </div>
  );
}
