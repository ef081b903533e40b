// Chooses the client that the elements use when an app gives them its own.

import { Starling } from "@starling/client";
import { BUILD, createFollower, internalsOf } from "@starling/client/sharing";

export interface FollowersListener {
  /** A follower is ready. */
  changed(): void;
  failed(error: Error): void;
}

export class Followers {
  /** By the bound `connect` of the app's client, which frameworks don't wrap in a Proxy. */
  #byLeader = new WeakMap<object, Starling | undefined>();
  #listener: FollowersListener;

  constructor(listener: FollowersListener) {
    this.#listener = listener;
  }

  /** Returns the app's client if it is of our build. Otherwise, it returns its follower, or undefined until then. */
  clientFor(client: Starling): Starling | undefined {
    const leader = internalsOf(client);
    if ("getSetup" in client && leader.getSetup().build === BUILD) return client;
    const key: object = Reflect.get(client, "connect") ?? client;
    if (!this.#byLeader.has(key)) {
      this.#byLeader.set(key, undefined);
      createFollower(leader, Starling).then(
        (follower) => {
          this.#byLeader.set(key, follower);
          this.#listener.changed();
        },
        (error: Error) => this.#listener.failed(error),
      );
    }
    return this.#byLeader.get(key);
  }
}
