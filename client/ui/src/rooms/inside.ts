// What an open room follows: its place, its messages and its members.

import type { InboxEntry } from "@starling/client";
import { useInbox, useStarling } from "@starling/client/react";
import { useContext, useEffect, useMemo, useRef, useState } from "react";
import { useBlocking } from "../blocks/blocking.js";
import { NOTICES } from "../check.js";
import { placeOfFound } from "../found/results.js";
import type { AllLabels } from "../labels.js";
import { useList } from "../messages/lists.js";
import { useStart } from "../messages/progress.js";
import type { Place, PlaceholderState, RoomInfo } from "../options.js";
import { ICONS } from "../parts/icons.js";
import { useMemberGone } from "../state/connection.js";
import { MembersContext, useOptions, useShallow, useStable } from "../state/context.js";
import { useMe, useSignOut } from "../state/current.js";
import { attempt } from "../state/guard.js";
import { isolate, useAuthorsOf, usePeople } from "../state/people.js";
import { threadsOf, useRoom } from "../state/rooms.js";
import type { Events } from "../state/session.js";
import { useWatched } from "../state/watched.js";
import type { List } from "../writing/sending.js";
import { useMembers } from "./readers.js";

/** The most ids that `findPeople` gets. An app may put them into an address. */
const MAX_IDS = 100;

/** Opening a room ends its mark as unread. One that another device sets while the room is open here stays. */
function useUnmarking({ state }: List, entry: InboxEntry<Events> | undefined): void {
  const [{ markRead = true }, inbox, isDone] = [useOptions(), useInbox(), useRef(false)];
  useEffect(() => {
    if (isDone.current || !markRead || !entry || state !== "joined") return;
    isDone.current = true;
    // If that fails, the room stays marked.
    if (entry.markedUnread) inbox.markUnread(entry.channel, false).catch(() => {});
  });
}

/** An invitation may arrive while the room is open. Each is used once, so a refusal can't loop. */
function useRejoining({ state, channel }: List, entry: InboxEntry<Events> | undefined): void {
  const used = useRef(0);
  useEffect(() => {
    if (!entry || entry.ts === used.current || (state !== "joined" && state !== "refused")) return;
    used.current = entry.ts;
    if (state === "refused") channel?.join().catch(() => {});
  }, [state, channel, entry?.ts]);
}

/** The place that a room shows, and the ways to change it. */
export interface Way {
  place: Place;
  navigate: (to: Place) => void;
  /** Shows another place instead of this one. */
  correct: (to: Place) => void;
}

/** Without `onNavigate`, the room remembers its place itself. Keep `given` the same between renders. */
export function usePlace(given: Place, onNavigate: ((place: Place) => void) | undefined): Way {
  const { report } = useOptions();
  const [chosen, setChosen] = useState<{ after: Place; place: Place }>();
  const navigate = useStable((place: Place) =>
    onNavigate ? attempt(report, "onNavigate", () => onNavigate(place)) : setChosen({ after: given, place }),
  );
  useMemberGone(useStarling(), () => setChosen(undefined));
  const asked = chosen?.after === given ? chosen.place : given;
  // It does not navigate, because the browser's Back button would then return to the same link.
  const [corrected, setCorrected] = useState<{ after: Place; place: Place }>();
  const place = corrected?.after === asked ? corrected.place : asked;
  if (typeof place.channel !== "string") throw new TypeError(`channel must be a string, not ${typeof place.channel}`);
  return { place, navigate, correct: (to) => setCorrected({ after: asked, place: to }) };
}

/** Follows a room. Its component must begin anew for another one. */
export function useOpenRoom({ place, navigate, correct }: Way) {
  const { channel, message, thread } = place;
  const start = useStart(message);
  const list = useList(channel, { around: start.target, visit: start.visit });
  const [room, entry] = useRoom(channel);
  const members = useMembers(list.may("presence") ? channel : null);
  const ids = useShallow(members.entries.map(({ member }) => member));
  const mentioned = useShallow(threadsOf(entry, useWatched()).filter((mid) => mid !== thread));
  const here = useMemo(() => ({ channel, message }), [channel, message]);
  useRejoining(list, entry);
  useUnmarking(list, entry);
  useLinkToReply(list, place, correct);

  // The inbox forgets a room when its member is removed.
  const [title, setTitle] = useState("");
  if (entry && room.title !== title) setTitle(room.title);
  useSignOut(() => setTitle(""));

  function toLatest() {
    start.onUnread(undefined);
    if (message) navigate({ ...place, message: undefined });
  }

  function leaveThread() {
    // A thread can lack its first message, and has said so.
    navigate(message === thread && !list.loading && !list.items.some(({ mid }) => mid === thread) ? { channel } : here);
  }

  return {
    list,
    start,
    room,
    entry,
    title,
    here,
    mentioned,
    toLatest,
    leaveThread,
    ids: ids.length > 0 && ids.length <= MAX_IDS ? ids : undefined,
    seenBy: members.seenBy(list.items.at(-1)),
    authors: useAuthorsOf(channel, list.items),
  };
}

/** A link from an e-mail may have only the mid of a reply or a reaction. This finds out where that is shown. */
function useLinkToReply(list: List, place: Place, correct: Way["correct"]): void {
  const { channel, message, thread } = place;
  const isLoaded = list.state === "joined" && !list.loading;
  const isMissing = Boolean(message) && !thread && isLoaded && !list.items.some(({ mid }) => mid === message);
  useEffect(() => {
    if (!isMissing) return undefined;
    let isCurrent = true;
    // After a failure, the room says that the message is not available.
    list.channel?.history({ around: message, limit: 1 }).then(
      ({ messages }) => {
        const found = messages.find(({ mid, about }) => mid === message && about && about !== NOTICES);
        if (found && isCurrent) correct(placeOfFound({ ...found, channel }));
      },
      () => {},
    );
    return () => {
      isCurrent = false;
    };
  }, [place, isMissing]);
}

/** Returns what takes the place of a room that the member can't join. The title is known if they were in it. */
export function refusalState(list: List, title: string, labels: AllLabels): PlaceholderState {
  const isLocked = list.error?.code === "forbidden";
  return {
    of: "room",
    state: "failed",
    title: isLocked && title ? labels.removed(isolate(title)) : undefined,
    text: isLocked ? labels.locked : labels.roomFailed,
    onRetry: () => void list.channel?.join().catch(() => {}),
  };
}

export interface RoomAction {
  icon: keyof typeof ICONS;
  label: string;
  run: () => Promise<unknown>;
}

/** Returns the changes that a room's menu offers. `onLeave` closes the room. */
export function useRoomActions({ channel, muted, hidden }: RoomInfo, onLeave: (() => void) | undefined): RoomAction[] {
  const [{ labels, muting = true, hiding = true, markRead = true }, inbox] = [useOptions(), useInbox()];
  const [me, members, personOf] = [useMe(), useContext(MembersContext), usePeople(channel)];
  const other = members?.length === 2 && members.includes(me) ? members.find((id) => id !== me) : undefined;
  const blocking = useBlocking(channel, other ? personOf(other) : undefined);
  const actions: RoomAction[] = [];
  const offer = (icon: RoomAction["icon"], label: string, run: RoomAction["run"]) => actions.push({ icon, label, run });
  // A room that can't be closed would be read again at once.
  if (markRead && onLeave && !hidden)
    offer("unread", labels.markUnread, () => inbox.markUnread(channel, true).then(() => onLeave()));
  if (muting) offer("muted", muted ? labels.unmute : labels.mute, () => inbox.mute(channel, !muted));
  const hide = () => inbox.hide(channel, !hidden).then(() => hidden || onLeave?.());
  if (hiding) offer("hide", hidden ? labels.unhide : labels.hide, hide);
  if (blocking) offer("block", blocking.label, blocking.run);
  return actions;
}
