import type { RendererProps } from "@starling/ui";
import { createContext, type ReactNode, use, useActionState } from "react";
import { acceptOffer, type Terms } from "@/app/actions";

export const Viewer = createContext<string | undefined>(undefined);

/** Shows messages of the type "offer". Only the backend's payloads can be trusted. */
export function Offer({ payload, fromBackend }: RendererProps): ReactNode {
  const offer = payload as Terms & { text: string };
  const [result, accept, isPending] = useActionState(() => acceptOffer(offer), "");
  return fromBackend && (
    <form className="offer" action={accept}>
      <strong>{offer.text}</strong>
      {result || use(Viewer) !== offer.buyer && <button disabled={isPending}>Accept</button>}
    </form>
  );
}
