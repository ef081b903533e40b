import "./no-eval.ts";
import { StarlingProvider } from "@starling/client/react";
import { createRoot } from "react-dom/client";
import { App } from "./App.tsx";
import { api, setOwner, starling } from "./session.ts";
import { SignIn } from "./SignIn.tsx";

const root = createRoot(document.getElementById("root")!);
try {
  const [user, name] = await Promise.all([api<string | null>("GET", "session"), api<string>("GET", "name")]);
  if (user) setOwner(user);
  root.render(user
    ? <StarlingProvider client={starling}><App user={user} name={name} /></StarlingProvider>
    : <SignIn />);
} catch {
  root.render(<p className="sign-in" role="alert">The server can't be reached. Reload the page to try again.</p>);
}
