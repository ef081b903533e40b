// The app around the manual's JavaScript: the names that blocks use without defining them.
//
// A block that uses a name with `declare` is only type-checked.

import { Starling } from "@starling/client";
import { Backend } from "@starling/client/backend";
import { MessageList } from "@starling/client/messages";
import { block, changed, fail, token } from "./network.js";

export { Starling, MessageList };

// In the browser. Ann is in a room, in which she has written a message, and liked it.

export const url = "wss://chat.example.com/ws";
export const jwt = token;
export const options = { getToken: () => token };
export const getToken = options.getToken;
export const starling = new Starling(url, options);
export const room = starling.channel(`chat:${block.name}`);
export const backend = new Backend({ url: process.env.STARLING_URL!, key: process.env.STARLING_KEY! });

export const { mid } = await backend.publish(room.name, { type: "message", from: "ann", payload: { text: "Hello" } });
await backend.publish(room.name, { type: "reaction", from: "ann", payload: { emoji: "👍" }, about: mid });
await backend.addMembership(room.name, "ann");

export const list = new MessageList(room, { related: 50 });
await room.join();
await changed(list, () => list.items.length > 0);
export const item = list.items[0];
export const message = { ...item, mid };
export { message as oldest, message as oldestShown, message as latestShown };
if (block.code.includes("room.join(")) await room.leave();
list.on("change", () => list.items.forEach(({ error }) => error && fail(error)));

/** Stands for the page's own functions that display something. */
export const show = (..._: unknown[]): void => {};
export {
  show as clearMessages, show as clearWhatYouShow, show as hideBadge, show as remove, show as render, show as showMember,
  show as showMembers, show as showReaders, show as showRoom, show as update,
};

export const [x, y] = [10, 20];
export const input = { value: "Hi" } as HTMLInputElement;
export const form = {} as HTMLFormElement;
export const stopButton = {} as HTMLButtonElement;

/** Does what a user would do with the elements. */
export async function interact(): Promise<void> {
  for (const element of [input, form, stopButton]) {
    for (const listener of Object.values(element)) {
      if (typeof listener === "function") await listener(new Event("any"));
    }
  }
}

export declare function upload(file: File): Promise<string>;
export declare const name: string;
export declare const text: string;
export declare const file: File;
export declare const App: import("vue").Component;
export declare const createApp: typeof import("vue").createApp;
export declare const defineProps: typeof import("vue").defineProps;
export declare const useChannel: typeof import("@starling/client/react").useChannel;
export declare const useMessages: typeof import("@starling/client/react").useMessages;
export declare const Pusher: typeof import("pusher-js").default;
export declare const Echo: typeof import("laravel-echo").default;
export declare const pusher: import("pusher-js").default;

// On the server.

export const mayRead = async (member: string, channel: string): Promise<boolean> => channel.endsWith(member);

export async function* generate(_: { signal: AbortSignal }): AsyncGenerator<string> {
  yield* ["Be", "cause"];
}

export declare const app: import("express").Express & import("fastify").FastifyInstance;
export declare const checks: ReturnType<typeof import("@starling/client/backend").checkHandler>;
export declare const model: import("ai").LanguageModel;
export declare function signedInUser(request: Request): Promise<string>;
