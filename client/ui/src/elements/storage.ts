// What a page does with the stored drafts and unsent messages, without loading the chat's code.

import { ABSENCE_MS, attempt } from "@starling/client/sharing";

/** In sessionStorage: whose drafts the tab has, and since when nobody has been signed in. */
const [MEMBER, ABSENT] = ["starling-member", "starling-absent"];
/** The drafts of state/work.ts, and the beginning of the messages that pages of ed88f1f2 have stored. */
const [DRAFTS, RELEASED] = ["starling-ui", "starling ["];
/** The time of the latest `signOut`: in localStorage as of now, and in a tab as of its latest token. */
const SIGNED_OUT = "starling-signed-out";

const read = (name: string) => attempt(() => sessionStorage.getItem(name));
const write = (name: string, value: string) => attempt(() => sessionStorage.setItem(name, value));
const released = () => attempt(() => Object.keys(sessionStorage).filter((name) => name.startsWith(RELEASED))) ?? [];
const latestSignOut = () => attempt(() => localStorage.getItem(SIGNED_OUT));

/** Whether the device has unsent messages of the tab's member, or without one, of anybody. */
export function hasUnsent(): boolean {
  const member = read(MEMBER);
  const part = `${member ? JSON.stringify(member) : ""},"unsent `;
  return released().length > 0 || Boolean(attempt(() => Object.keys(localStorage).some((name) => name.includes(part))));
}

export function eraseWork(): void {
  for (const name of [MEMBER, ABSENT, DRAFTS, ...released()]) attempt(() => sessionStorage.removeItem(name));
}

/** Tells the tabs that don't listen: those that the browser has unloaded, and those on pages without an element. */
export function noteSignOut(): void {
  attempt(() => localStorage.setItem(SIGNED_OUT, `${Date.now()}`));
}

/** Notes who is signed in, and erases the drafts of anybody else. */
export function noteMember(member: string): void {
  if ((read(MEMBER) ?? member) !== member) eraseWork();
  attempt(() => sessionStorage.removeItem(ABSENT));
  write(MEMBER, member);
  write(SIGNED_OUT, latestSignOut() ?? "");
}

/** Whether the tab's member has been absent for so long that their drafts must go. */
export const isOverdue = (): boolean => Date.now() - Number(read(ABSENT) ?? Infinity) >= ABSENCE_MS;

/** Notes that nobody is signed in. Reports whether the drafts must go, as they also do after any tab's `signOut`. */
export function noteAbsence(): boolean {
  if (!read(MEMBER)) return false;
  write(ABSENT, read(ABSENT) ?? `${Date.now()}`);
  return isOverdue() || (latestSignOut() ?? "") !== (read(SIGNED_OUT) ?? "");
}
