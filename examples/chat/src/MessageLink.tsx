import { Time } from "@starling/ui";
import type { ReactNode } from "react";
import type { Stored } from "../shared/api";
import { linkToMessage } from "../shared/links";
import { Avatar } from "./parts";
import { useDirectory } from "./state/directory";

/** Shows a message outside of its room, and leads there. */
export function MessageLink({ message, children }: { message: Stored; children: ReactNode }) {
  const { person, room } = useDirectory([message.channel]);
  const author = person(message.sender, message.info ?? (message.sender ? undefined : { name: "Server" }));
  return (
    <a className="message" href={linkToMessage(message.channel, message)}>
      <Avatar person={author} />
      <p className="author">
        <bdi>{author.name}</bdi> <small>in</small>
        <bdi>{room(message.channel)?.name ?? "direct messages"}</bdi>
        <Time ts={Date.parse(message.at)} orDate />
      </p>
      <p className="text" dir="auto">{children}</p>
    </a>
  );
}
