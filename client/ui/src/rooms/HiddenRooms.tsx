import type { InboxEntry } from "@starling/client";
import { useSeen, useStarling, useStatus } from "@starling/client/react";
import { type ReactNode, useEffect, useState } from "react";
import type { RoomInfo } from "../options.js";
import { Icon } from "../parts/Icon.js";
import { useOptions } from "../state/context.js";
import { describe } from "../state/rooms.js";
import type { Events } from "../state/session.js";

/** The most entries that a request may ask for. */
const PAGE = 100;

interface Props {
  /** The rooms that are not hidden. */
  others: readonly RoomInfo[];
  /** Returns the entries of those rooms that the list would show. */
  children: (hidden: RoomInfo[]) => ReactNode[];
}

/** A button that unfolds the rooms that the member has hidden. */
export function HiddenRooms({ others, children }: Props) {
  const options = useOptions();
  const { labels } = options;
  const [isOpen, setOpen] = useState(false);
  // For a member without other rooms, it is cheap to find out whether the button is needed.
  const { entries, state, loadMore } = useHidden(isOpen || others.length === 0, others);
  const end = useSeen(loadMore);
  const shown = children(entries.map((entry) => describe(entry.channel, entry, options)));
  if (others.length === 0 && entries.length === 0) return null;
  const done = shown.length === 0 && labels.noHiddenRooms;
  const note = { loading: labels.loading, failed: labels.roomsFailed, done }[state];
  return (
    <>
      <button type="button" className="st-button st-unfold" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
        <Icon name="hide" /><span>{labels.hiddenRooms}</span>
      </button>
      {isOpen && shown}
      {isOpen && note && <div ref={end} className="st-aside" role="status">{note}</div>}
    </>
  );
}

interface Hidden {
  entries: readonly InboxEntry<Events>[];
  state: "loading" | "failed" | "done";
  /** Loads the next page, which may have no hidden rooms. */
  loadMore: () => void;
}

const NONE: Hidden = { entries: [], state: "loading", loadMore() {} };

function useHidden(isWanted: boolean, others: readonly RoomInfo[]): Hidden {
  const [client, { connId }] = [useStarling<Events>(), useStatus()];
  const [hidden, setHidden] = useState(NONE);
  // A room that is hidden or shown again leaves or joins the others.
  const names = isWanted ? others.map(({ channel }) => channel).sort() : [];
  useEffect(() => {
    if (!isWanted || !connId) return undefined;
    let isCurrent = true;
    async function load(earlier: Hidden["entries"], cursor?: string) {
      const page = await client.inbox({ hidden: true, limit: PAGE, cursor }).catch(() => undefined);
      if (!isCurrent) return;
      if (!page) return setHidden({ ...NONE, entries: earlier, state: "failed" });
      const entries = [...earlier, ...page.channels.filter((entry) => entry.hidden)];
      let request: Promise<void> | undefined;
      const loadMore = () => void (request ??= page.next ? load(entries, page.next) : undefined);
      setHidden({ entries, state: page.next ? "loading" : "done", loadMore });
    }
    void load([]);
    return () => {
      isCurrent = false;
    };
  }, [client, connId, isWanted, JSON.stringify(names)]);
  return { ...hidden, entries: hidden.entries.filter(({ channel }) => !names.includes(channel)) };
}
