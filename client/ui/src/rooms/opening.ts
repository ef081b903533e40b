// The room that a chat opens itself: the one from before a reload, or else the latest.

import { useStarling } from "@starling/client/react";
import { type RefObject, useEffect, useRef } from "react";
import { fieldsOf } from "../check.js";
import type { Place } from "../options.js";
import { useMemberGone } from "../state/connection.js";
import { useLayout } from "../state/context.js";
import { useMe } from "../state/current.js";
import { createStore, type Store, useStore } from "../state/store.js";

/** In sessionStorage: the page's path, its member, and the room and thread that it shows. */
const NAME = "starling-room";
/** A screen reader only causes clicks, and dictation only input. */
const ACTIONS = ["pointerdown", "click", "keydown", "input", "wheel", "drop"];

function store(open: object | undefined): void {
  try {
    if (open) sessionStorage.setItem(NAME, JSON.stringify(open));
    else sessionStorage.removeItem(NAME);
  } catch {
    // It is blocked or full.
  }
}

/** A link to the page starts anew, because on a phone, the room would cover the list. */
function placeBeforeReload(me: string): Place | undefined {
  try {
    const [timing] = performance.getEntriesByType("navigation") as PerformanceNavigationTiming[];
    const { path, member, channel, thread } = fieldsOf(JSON.parse(sessionStorage.getItem(NAME) ?? "{}"));
    const isSame = timing?.type !== "navigate" && path === location.pathname && member === me;
    if (!isSame || typeof channel !== "string") return undefined;
    return typeof thread === "string" ? { channel, thread } : { channel };
  } catch {
    return undefined;
  }
}

/** Remembers what is shown. Until that is decided, it returns what was shown before a reload. */
export function usePlaceBeforeReload(shown: Place | null | undefined): Place | undefined {
  const me = useMe();
  const before = me && shown === undefined ? placeBeforeReload(me) : undefined;
  const { channel, thread } = shown ?? before ?? {};
  useMemberGone(useStarling(), () => store(undefined));
  useEffect(() => {
    if (me) store(channel ? { path: location.pathname, member: me, channel, thread } : undefined);
  }, [me, channel, thread]);
  return before;
}

/** They belong to the client, because an element gives its room to a new chat when the member returns. */
const untouched = new WeakMap<object, Store<readonly string[]>>();

/**
 * Reports whether the chat has opened the shown room itself, and the member has done nothing in it yet. Also returns
 * the function that sets this for a room.
 */
export function useUntouched(pane: RefObject<HTMLElement | null>, shown: string | null) {
  const client = useStarling();
  const rooms = untouched.get(client) ?? createStore<readonly string[]>([]);
  untouched.set(client, rooms);
  const previous = useRef(shown);

  function set(channel: string | null | undefined, isUntouched: boolean) {
    if (!channel || rooms.get().includes(channel) === isUntouched) return;
    rooms.set(isUntouched ? [...rooms.get(), channel] : rooms.get().filter((other) => other !== channel));
  }

  useLayout(() => {
    if (previous.current !== shown) set(previous.current, false);
    previous.current = shown;
    const controller = new AbortController();
    const options = { capture: true, passive: true, signal: controller.signal };
    // A rendering in the midst of an input event would undo what was typed.
    const touched = () => setTimeout(() => set(shown, false));
    for (const type of ACTIONS) pane.current?.addEventListener(type, touched, options);
    return () => controller.abort();
  }, [rooms, pane, shown]);
  return [useStore(rooms).includes(shown ?? ""), set] as const;
}
