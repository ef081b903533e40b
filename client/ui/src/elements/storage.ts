// The drafts and unsent messages in sessionStorage, for pages that have not loaded the chat's code.

const MEMBER = "starling-member";
/** The names that state/work.ts and the client's list/saved.ts use. */
const [DRAFTS, UNSENT] = ["starling-ui", "starling ["];

function attempt<T>(use: (storage: Storage) => T): T | undefined {
  try {
    return use(sessionStorage);
  } catch {
    return undefined; // It is blocked or full.
  }
}

const unsent = (storage: Storage) => Object.keys(storage).filter((name) => name.startsWith(UNSENT));

export const hasUnsent = () => Boolean(attempt(unsent)?.length);

/** Notes who is signed in, or "". If that has changed, it deletes the previous member's work, and returns true. */
export function noteMember(member: string): boolean | undefined {
  return attempt((storage) => {
    const before = storage.getItem(MEMBER) ?? "";
    if (!member || (before && before !== member)) {
      for (const name of [MEMBER, DRAFTS, ...unsent(storage)]) storage.removeItem(name);
    }
    if (member) storage.setItem(MEMBER, member);
    return before !== member;
  });
}
