/** The words of a badge and of a closed popup. In the elements' first file, this takes the place of labels.ts. */
export const english = {
  untitled: "Chat",
  unread: (count: number) => `${count} unread`,
  unreadMentions: (count: number) => `${count} unread ${count > 1 ? "mentions" : "mention"}`,
  openChat: "Open the chat",
  closeChat: "Close the chat",
  signedOut: "Sign in to chat.",
  chatFailed: "The chat can't be loaded right now.",
  loading: "Loading…",
  retry: "Try again",
};
