// Sends a turn to the app's route, through the SDK's transport.

import {
  type ChatTransport, DefaultChatTransport, EmptyResponseBodyError, type PrepareSendMessagesRequest, type UIMessage,
} from "ai";
import type { TurnRequest } from "./payload.js";

export type SendOptions<M extends UIMessage> = Parameters<ChatTransport<M>["sendMessages"]>[0];

/** Returns a transport that adds the turn to the body of `prepareSendMessagesRequest`, which replaces ours. */
function withTurn<M extends UIMessage>(transport: ChatTransport<M>, turn: TurnRequest<M>): ChatTransport<M> {
  const prepare = Reflect.get(transport, "prepareSendMessagesRequest") as PrepareSendMessagesRequest<M> | undefined;
  if (!prepare) return transport;
  const value: PrepareSendMessagesRequest<M> = async (options) => {
    const request = await prepare.call(transport, options);
    return request?.body ? { ...request, body: { ...request.body, turn } } : request;
  };
  return Object.create(transport, { prepareSendMessagesRequest: { value } }) as ChatTransport<M>;
}

/** Resolves when the route has accepted the turn. The answer comes through the channel. */
export async function sendTurn<M extends UIMessage>(
  transport: ChatTransport<M> = new DefaultChatTransport<M>(), options: SendOptions<M>, turn: TurnRequest<M>,
): Promise<void> {
  try {
    // Without a signal: an early stop needs the opening.
    const response = await withTurn(transport, turn)
      .sendMessages({ ...options, abortSignal: undefined, body: { ...options.body, turn } });
    response.cancel().catch(() => {});
  } catch (error) {
    if (!EmptyResponseBodyError.isInstance(error)) throw error;
  }
}
