import { type UsedMessages, useMessages } from "@starling/client/react";
import { Composer } from "./Composer";
import type { Chat } from "./events";
import { isComposing } from "./keys";
import { Message } from "./Message";
import { Messages } from "./Messages";
import { IconButton } from "./parts";
import { linkTo, type Place } from "./place";

/** A message of the room, and the replies to it. */
export function Thread({ place, room }: { place: Place; room: UsedMessages<Chat> }) {
  const { channel, message, thread, reply } = place;
  const list = useMessages<Chat>(channel, { types: ["message"], related: 100, thread, around: reply });
  const first = room.items.find(({ mid }) => mid === thread);

  function close() {
    location.hash = linkTo({ channel, message });
    // On a phone, the room is hidden until then.
    const focus = () => document.querySelector<HTMLElement>(`main [data-mid="${first?.mid}"]`)?.focus();
    addEventListener("hashchange", () => requestAnimationFrame(focus), { once: true });
  }

  return (
    <section
      className="thread" aria-label="Thread"
      onKeyDown={(event) => event.key === "Escape" && !isComposing(event) && close()}
    >
      <header>
        <h2>Thread</h2>
        <IconButton icon="close" label="Close the thread" onClick={close} />
      </header>
      {first && <ol className="first"><Message item={first} list={room} place={place} inThread isTabStop /></ol>}
      <Messages key={reply} list={list} place={place} target={reply} empty="No replies yet." inThread />
      <Composer channel={channel} thread={thread} label="Reply" placeholder="Reply" list={list} />
    </section>
  );
}
