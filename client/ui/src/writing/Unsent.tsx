// What a message shows until it is sent.

import type { ChatMessage } from "../options.js";
import { TextButton } from "../parts/Icon.js";
import { useOptions } from "../state/context.js";
import { useSession } from "../state/current.js";
import { useSelected } from "../state/store.js";
import { whyNotSent } from "./changes.js";
import { canRetry, discard, draftOf, retry, sendWithout, type Writer } from "./sending.js";
import { Uploads } from "./Uploads.js";

interface Props {
  channel: string;
  item: ChatMessage;
  writer?: Writer;
  /** Offered if the backend has rejected the message. */
  onEdit?: () => void;
}

/** The uploads that a message is waiting for, or why it has failed. */
export function Unsent({ channel, item, writer, onEdit }: Props) {
  const [session, options] = [useSession(), useOptions()];
  const { labels } = options;
  const uploads = useSelected(session.drafts, (drafts) => draftOf(drafts, item)?.uploads);
  const mayRetry = useSelected(session.drafts, (drafts) => canRetry(drafts, item));
  const again = () => retry(session, item, options, writer);
  const remove = <TextButton onClick={() => discard(session, item, options, writer)}>{labels.discard}</TextButton>;
  return (
    <>
      <Awaited channel={channel} item={item} />
      {uploads?.[0] && item.status === "sending" && (
        <div className="st-failed st-awaiting">
          <div role="status">{labels.waitsForUpload}</div><span>{remove}</span>
        </div>
      )}
      {item.status === "failed" && (
        <div className="st-failed st-error" role="alert">
          <div>{whyNotSent(item, labels)}</div>
          <span>
            {item.error?.code === "rejected"
              ? onEdit && <TextButton onClick={onEdit}>{labels.edit}</TextButton>
              : mayRetry && <TextButton onClick={again}>{labels.retry}</TextButton>}
            {remove}
          </span>
        </div>
      )}
    </>
  );
}

/** The uploads of a queued message. Its own button repeats those that have failed. */
export function Awaited({ channel, item }: Pick<Props, "channel" | "item">) {
  const [session, options] = [useSession(), useOptions()];
  const uploads = useSelected(session.drafts, (drafts) => draftOf(drafts, item)?.uploads) ?? [];
  return (
    <Uploads
      channel={channel} uploads={uploads.map((upload) => ({ ...upload, retry: undefined }))}
      onRemove={({ key }) => sendWithout(session, item, key, options)}
    />
  );
}
