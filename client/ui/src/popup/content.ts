// What a popup loads when it is first opened.

export { Chat } from "../Chat.js";
export { Room } from "../rooms/Room.js";
