// The words and icons of a badge and of a closed popup. In the elements' first file, this takes the place of
// labels.ts and parts/icons.ts.

export const english = {
  untitled: "Chat",
  unread: (count: number) => `${count} unread`,
  unreadMentions: (count: number) => `${count} unread ${count > 1 ? "mentions" : "mention"}`,
  openChat: "Open the chat",
  closeChat: "Close the chat",
  signedOut: "Sign in to chat.",
  sessionEnded: "You are signed out. Sign in again to continue.",
  chatFailed: "The chat can't be loaded right now.",
  loading: "Loading…",
  retry: "Try again",
  sending: "Not sent yet",
  notSent: "Not sent",
  notConfirmed: "Not confirmed",
};

export const ICONS = {
  clock: "M3 12a9 9 0 1018 0 9 9 0 10-18 0M12 7v5l3.5 2",
  fold: "M5 9l7 7 7-7",
  reply: "M4 5h16v11H10l-4 4v-4H4z",
  warning: "M3 12a9 9 0 1018 0 9 9 0 10-18 0M12 7.5V13M12 16v.5",
};
