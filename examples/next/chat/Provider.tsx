"use client";

import { Starling } from "@starling/client";
import { StarlingProvider } from "@starling/client/react";
import { ChatProvider } from "@starling/ui";
import "@starling/ui/styles.css";
import { type ReactNode, useEffect, useState } from "react";
import { Offer, Viewer } from "./Offer";

const renderers = { offer: Offer };
const labels = { backend: "Market" };

async function getToken(): Promise<string> {
  const response = await fetch("/starling/token");
  if (!response.ok) throw new Error(`no token: status ${response.status}`);
  return response.text();
}

/** Call this after a sign-in or sign-out. It reaches all tabs, also this one. */
export function sessionChanged(how: "in" | "out"): void {
  new BroadcastChannel("session").postMessage(how);
}

export function Provider({ url, user, children }: { url: string; user?: string; children: ReactNode }): ReactNode {
  const [starling] = useState(() => new Starling(url, { getToken }));

  // Each tab has its own connection, which would stay signed in until its token expires.
  useEffect(() => {
    const tabs = new BroadcastChannel("session");
    tabs.onmessage = async ({ data }) => {
      await (data === "out" ? starling.signOut() : starling.close());
      location.replace("/");
    };
    // A page that the Back button restores may have missed the message.
    window.onpageshow = ({ persisted }) => persisted && location.reload();
    return () => tabs.close();
  }, [starling]);

  return (
    <StarlingProvider client={starling}>
      <ChatProvider renderers={renderers} labels={labels}><Viewer value={user}>{children}</Viewer></ChatProvider>
    </StarlingProvider>
  );
}
