// Lets a chat's file work with a first file of another build, which happens during a rollout and with cached files.
//
// The chat's file has no client class, so this loads the class of its build, and follows the first file's client.

import type { Starling } from "@starling/client";
import { createFollower, internalsOf } from "@starling/client/sharing";
import { shareWatched } from "../state/watched.js";
import type { ChatFile, Mounted, Scene } from "./chat.js";

interface ClientFile {
  /** The files of 0841959b have none. */
  build?: string;
  Starling: typeof Starling;
}

/**
 * Returns the file with functions that take a client of any build. `path` leads to a file that exports `Starling`.
 * Rejects if a gateway of another build answers.
 */
export async function bridge(file: ChatFile, path: string): Promise<ChatFile> {
  // No cache must answer.
  const address = `${path}?at=${Date.now()}`;
  const { build, Starling: Client } = (await import(address)) as ClientFile;
  if (build !== file.build) throw new Error("the chat's file is of another release than the gateway");
  const created = new WeakMap<Starling, Promise<Starling>>();
  const ready = new WeakMap<Starling, Starling>();

  function mount(container: HTMLElement, client: Starling): Mounted {
    let scene: Scene | undefined;
    let mounted: Mounted | undefined;
    let isGone = false;
    const follower = created.get(client) ?? createFollower(internalsOf(client), Client);
    created.set(client, follower);
    void follower.then((own) => {
      if (!ready.has(client)) shareWatched(client, own);
      ready.set(client, own);
      if (isGone) return;
      mounted = file.mount(container, own);
      if (scene) mounted.render(scene);
    });
    return {
      render(next) {
        scene = next;
        mounted?.render(next);
      },
      unmount() {
        isGone = true;
        mounted?.unmount();
      },
    };
  }

  return { mount, isSending: (client) => ready.has(client) && file.isSending(ready.get(client) as Starling) };
}
