import { type ComponentProps, forwardRef } from "react";
import { Boundary } from "../parts/Boundary.js";
import { useDoubt } from "../state/connection.js";
import { useOwner } from "../state/current.js";
import { Badge, Counter, type Look } from "./Badge.js";

export interface UnreadBadgeProps extends Look {
  /** Counts only this room. Default: all that are neither muted nor hidden. */
  channel?: string;
  /** Shows this number instead. */
  count?: number;
  /** Beside `count`: the number of unread mentions. */
  mentions?: number;
}

/** The number of unread messages. Without any, it shows "@" if there are unread mentions, or else nothing. */
export const UnreadBadge = forwardRef<HTMLSpanElement, UnreadBadgeProps>(function UnreadBadge(props, forwarded) {
  const { channel, count, mentions, ...look } = props;
  if (count !== undefined) return <Badge unread={count} mentions={mentions} forwarded={forwarded} {...look} />;
  return <Counted {...{ channel, forwarded }} {...look} />;
});

function Counted({ channel, ...props }: ComponentProps<typeof Badge> & { channel: string | undefined }) {
  const isInDoubt = useDoubt();
  return (
    <Boundary key={useOwner()} source="badge" input={channel}>
      <Counter channel={channel} show={(counts) => !isInDoubt && <Badge {...props} {...counts} />} />
    </Boundary>
  );
}
