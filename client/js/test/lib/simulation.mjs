// A client and a scripted gateway without a network or real time, for tests of waits and races.

import { EventEmitter } from "node:events";
import { Starling } from "@starling/client";
import { mockClock } from "./clock.mjs";
import { FakeGateway } from "./fake.mjs";

/** Returns a WebSocket class that connects to the gateway in memory. */
export function socketsTo(fake) {
  return class extends EventEmitter {
    readyState = 1;
    addEventListener = this.on;
    #peer = Object.assign(new EventEmitter(), {
      send: (data) => queueMicrotask(() => this.emit("message", { data })),
      close: (code, reason = "") => queueMicrotask(() => this.emit("close", { code, reason })),
      terminate: () => this.#peer.close(1006),
    });

    constructor(url, protocols) {
      super();
      fake.accept(this.#peer, { url, headers: { "sec-websocket-protocol": protocols.join() } });
    }

    send(text) {
      this.#peer.emit("message", text);
    }

    close(code) {
      this.readyState = 2;
      this.#peer.emit("close", code);
      if (fake.answers.has("close")) this.#peer.close(code);
    }
  };
}

/**
 * Returns a gateway, a client with its channel "room", and the functions of mockClock. The client
 * always waits for the longest backoff. errors has the codes that it has reported.
 */
export function simulate(t, options) {
  const clock = mockClock(t);
  const fake = Object.assign(new FakeGateway(), { url: "ws://gateway/ws" });
  fake.answers.add("close");
  const client = new Starling(fake.url, { member: "ada", WebSocket: socketsTo(fake), random: () => 1, ...options });
  const errors = [];
  client.on("error", ({ code }) => errors.push(code));
  return { ...clock, fake, conns: fake.conns, client, room: client.channel("room"), errors };
}

/** Like simulate, once the client has joined. conn is the gateway's side of the connection. */
export async function simulateJoined(t, options) {
  const simulation = simulate(t, options);
  await simulation.room.join();
  await simulation.tick();
  return { ...simulation, conn: simulation.conns[0] };
}

/** Returns an object whose `is` becomes "resolved" or the code of the promise's error. */
export function outcome(promise) {
  const result = { is: undefined };
  promise.then(() => { result.is = "resolved"; }, (err) => Object.assign(result, { is: err.code, err }));
  return result;
}
