// Gives the custom elements a client of their own build that mirrors an app's client: see contract.ts.
//
// Both clients have the same options, so they share `getToken`, the transports and the storage, as two tabs would.

import { frontOf } from "../base/front.js";
import type { Starling } from "../connection/starling.js";
import type { Leader } from "./contract.js";
import { recoverSetup } from "./released.js";

/** Creates a client that follows the leader for as long as the page exists. Rejects if the leader is too old. */
export async function createFollower(leader: Leader, Client: typeof Starling): Promise<Starling> {
  if (!("getDevice" in leader)) throw new TypeError("client: must be a Starling of release 0841959b or later");
  // The caller may be rendering, and would render again if the leader's status changed now.
  await Promise.resolve();
  const { url, options } = leader.getSetup?.() ?? (await recoverSetup(leader));
  const follower = new Client(url, options);
  // The leader reports the same failures of the connection, and the elements show those of their rooms.
  follower.on("error", () => {});
  followConnection(leader, follower);
  followMember(leader, follower);
  followSignOut(leader, follower);
  followFront(leader, follower);
  return follower;
}

/** Returns the phase, or "running" for all phases in which a client has or wants a connection. */
const stateOf = ({ status: { phase } }: Pick<Leader, "status">) =>
  phase === "idle" || phase === "failed" || phase === "closed" ? phase : "running";

/** Calls a function when a value has changed with a client's status. */
function watch<T>(client: Pick<Leader, "on">, read: () => T, changed: (value: T, previous: T) => void): void {
  let value = read();
  client.on("status", () => {
    const previous = value;
    value = read();
    if (value !== previous) changed(value, previous);
  });
}

function followConnection(leader: Leader, follower: Starling): void {
  watch(
    leader,
    () => stateOf(leader),
    (state) => {
      if (state === "closed") void follower.close();
      if (state === "idle") follower.disconnect();
      if (state === "running" && stateOf(follower) !== "running") follower.connect();
    },
  );
  // An element connects the client that it uses. The leader must run, too, or its `disconnect` would do nothing.
  watch(
    follower,
    () => stateOf(follower),
    (state) => state === "running" && stateOf(leader) !== "running" && leader.connect(),
  );
  if (stateOf(leader) === "running") follower.connect();
}

function followMember(leader: Leader, follower: Starling): void {
  // After the app's `connect`, new messages must wait until it is known who has signed in.
  watch(
    leader,
    () => leader.asking,
    (isAsking) => {
      if (!isAsking || follower.asking || stateOf(leader) !== "running") return;
      // `connect` would replace a working connection.
      if (follower.status.phase === "online") follower.recheck();
      else follower.connect();
    },
  );
  watch(
    leader,
    () => leader.getIdentity().member,
    (member, previous) => {
      const isFirst = !previous && follower.status.signedIn !== false;
      if (isFirst || stateOf(leader) !== "running" || member === follower.getIdentity().member) return;
      follower.recheck({ isInDoubt: true });
      // If the token is no JWT, only a new connection shows whose it is.
      follower.connect();
    },
  );
}

/** The follower may be writing to the storage, or keep items that the leader does not know, so it erases, too. */
function followSignOut(leader: Leader, follower: Starling): void {
  const device = leader.getDevice();
  const erase = device.erase.bind(device);
  device.erase = async (member) => {
    await Promise.all([erase(member), follower.signOut()]);
  };
}

function followFront(leader: Leader, follower: Starling): void {
  const front = frontOf(leader);
  const update = () => follower.setInFront(front.said);
  front.listeners.add(update);
  update();
}
