// What carries frames between client and gateway. The default is WebSocket.

/** Where to connect, and as whom. */
export interface Target {
  /** The address of /ws, with the scheme http or https. */
  url: URL;
  /** The same as text, because not every environment has a complete URL. @internal */
  _address: string;
  member: string | undefined;
  token: string | undefined;
  session: string;
}

export interface Transport {
  /** Sends a frame. Does nothing if the transport is closing. */
  send(text: string): void;
  close(): void;
}

/**
 * Starts to connect. Calls message for each frame, and closed once at the end, with a close code of
 * docs/protocol.md. It must return before the first call, and throws only if the target is invalid.
 */
export type Dial = (
  target: Target, message: (text: string) => void, closed: (code: number, reason: string) => void,
) => Transport;

/** The part of WebSocket that the client uses. That of the npm package ws has it too. */
export interface WebSocketLike {
  readonly readyState: number;
  send(text: string): void;
  close(code?: number, reason?: string): void;
  addEventListener(type: string, listener: (event: any) => void): void;
}

export type WebSocketConstructor = new (url: string, protocols?: string | string[]) => WebSocketLike;

const OPEN = 1;

export function webSocketDial(Impl: WebSocketConstructor): Dial {
  return ({ _address, member, token, session }, message, closed) => {
    const who = member === undefined ? "" : `member=${encodeURIComponent(member)}&`;
    // Browsers hide the HTTP status, so the gateway must send errors as a frame.
    const query = `?${who}session=${session}&handshake=close&offsets=short&answers=unordered&`;
    // The address may have parameters of its own.
    const to = _address.replace(/\?|$/, query).replace(/&$/, "");
    const protocols = token === undefined ? [] : ["starling.v1", `starling.token.${token}`];
    const socket = new Impl(to.replace("http", "ws"), protocols);
    socket.addEventListener("message", ({ data }) => message(data));
    socket.addEventListener("close", ({ code, reason }) => closed(code, reason));
    // A close event follows. The package ws throws if there is no listener.
    socket.addEventListener("error", () => {});
    return {
      send: (text) => {
        if (socket.readyState === OPEN) socket.send(text);
      },
      close: () => socket.close(1000),
    };
  };
}
