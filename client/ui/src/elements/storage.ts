// The drafts and unsent messages in sessionStorage, for pages that have not loaded the chat's code.

/** Whose work it is, and since when nobody has been signed in. */
const [MEMBER, ABSENT] = ["starling-member", "starling-absent"];
/** The names that state/work.ts and the client's list/saved.ts use. */
const [DRAFTS, UNSENT] = ["starling-ui", "starling ["];
/** The time of the latest `signOut`: in localStorage as of now, and in a tab as of its latest token. */
const SIGNED_OUT = "starling-signed-out";

function attempt<T>(use: (storage: Storage) => T): T | undefined {
  try {
    return use(sessionStorage);
  } catch {
    return undefined; // It is blocked or full.
  }
}

const unsent = (storage: Storage) => Object.keys(storage).filter((name) => name.startsWith(UNSENT));

export const hasUnsent = () => Boolean(attempt(unsent)?.length);

/** Whether the tab's latest answer has named a member. */
export const isPresent = () => Boolean(attempt((storage) => storage.getItem(MEMBER) && !storage.getItem(ABSENT)));

export function eraseWork(): void {
  attempt((storage) => {
    for (const name of [MEMBER, ABSENT, DRAFTS, ...unsent(storage)]) storage.removeItem(name);
  });
}

const latestSignOut = () => attempt(() => localStorage.getItem(SIGNED_OUT));

/** Tells the tabs that don't listen: those that the browser has unloaded, and those on pages without an element. */
export function noteSignOut(): void {
  attempt(() => localStorage.setItem(SIGNED_OUT, `${Date.now()}`));
}

/** Whether any tab has called `signOut` since this one's latest token. */
export function hasSignedOut(): boolean {
  const latest = latestSignOut();
  return Boolean(latest) && latest !== attempt((storage) => storage.getItem(SIGNED_OUT));
}

/** Notes who is signed in, and erases the work of anybody else. Reports whether the tab's last answer was another. */
export function noteMember(member: string): boolean | undefined {
  return attempt((storage) => {
    const [before, wasAbsent] = [storage.getItem(MEMBER), storage.getItem(ABSENT) !== null];
    if (before && before !== member) eraseWork();
    storage.removeItem(ABSENT);
    storage.setItem(MEMBER, member);
    const latest = latestSignOut();
    if (latest) storage.setItem(SIGNED_OUT, latest);
    return wasAbsent || before !== member;
  });
}

/** Returns since when the tab's member has been absent, if it has one. If that is new, it notes the given time. */
export function noteAbsence(now?: number): number | undefined {
  return attempt((storage) => {
    if (!storage.getItem(MEMBER)) return undefined;
    const since = Number(storage.getItem(ABSENT)) || now;
    if (since) storage.setItem(ABSENT, `${since}`);
    return since;
  });
}
