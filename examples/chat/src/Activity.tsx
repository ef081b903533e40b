import { useSeen } from "@starling/client/react";
import { BackButton, Icon, Preview, type RendererProps, useOffline } from "@starling/ui";
import { type ReactNode, use, useEffect, useState } from "react";
import { type ActivityItem, MAX_ACTIVITY, REASONS } from "../shared/api";
import { summaryOf } from "../shared/events";
import { MessageLink } from "./MessageLink";
import { ActivityContext, type UsedActivity } from "./state/activity";
import { api } from "./state/chat";
import { useDirectory } from "./state/directory";
import { goTo, usePageVisible } from "./state/place";

interface Result {
  items?: ActivityItem[];
  error?: string;
  /** Marks these items as read, but no newer ones. */
  markRead?: () => void;
}

/** Lists the messages that mention this person, and the replies in their threads. */
export function Activity({ activity }: { activity: UsedActivity }) {
  const [{ items, error, markRead }, setResult] = useState<Result>({});
  const seen = useSeen(() => markRead?.());
  // The backend has the directory reloaded when one of the messages changes, or a room is lost.
  const { people } = useDirectory();
  const [isOffline, isVisible] = [useOffline(), usePageVisible()];
  // Entries stay marked as new while the list is open.
  const [fresh, setFresh] = useState(activity.unread);
  if (activity.unread.some((mid) => !fresh.includes(mid))) setFresh([...fresh, ...activity.unread]);

  useEffect(() => {
    if (!isVisible) return undefined;
    let isCurrent = true;
    api<ActivityItem[]>("activity").then((loaded) => {
      if (isCurrent) setResult({ items: loaded, markRead: activity.markAllRead });
    }, ({ message }: Error) => isCurrent && setResult((before) => ({ ...before, error: message })));
    return () => {
      isCurrent = false;
    };
  }, [activity.entries, people, isOffline, isVisible]);

  return (
    <section className="page">
      <header><BackButton onClick={() => goTo(null)} /><h2>Activity</h2></header>
      {isVisible && activity.count > 0 && <span ref={seen} className="in-activity" />}
      {error && !items && <p className="empty" role="alert">{error}</p>}
      {items?.length === 0 && (
        <p className="empty">
          <Icon name="at" /> <strong>Nothing yet</strong> Mentions of you and replies in your threads appear here.
        </p>
      )}
      {items && items.length > 0 && (
        <ul className="results">
          {items.map((item) => (
            <li key={item.entry} data-new={fresh.includes(item.mid)}>
              <MessageLink message={item} action={REASONS[item.reason]}>
                <Preview text={summaryOf(item)} />
              </MessageLink>
            </li>
          ))}
          {items.length === MAX_ACTIVITY && <li className="empty">These are the latest {MAX_ACTIVITY}.</li>}
        </ul>
      )}
    </section>
  );
}

/** Takes a mention or a reply out of the unread activity when the user sees it in its room. */
export function InActivity({ message: { mid = "" }, children }: RendererProps & { children: ReactNode }) {
  const activity = use(ActivityContext);
  const isVisible = usePageVisible();
  const ref = useSeen(() => activity?.see(mid));
  return <>{children}{isVisible && activity?.unread.includes(mid) && <span ref={ref} className="in-activity" />}</>;
}
