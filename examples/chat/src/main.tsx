import { StarlingProvider } from "@starling/client/react";
import { StrictMode } from "react";
import { createRoot } from "react-dom/client";
import { App } from "./App";
import { starling } from "./chat";
import { me } from "./directory";
import { SignIn } from "./SignIn";
import "./style.css";

createRoot(document.getElementById("root")!).render(
  <StrictMode>
    {me ? <StarlingProvider client={starling}><App me={me} /></StarlingProvider> : <SignIn />}
  </StrictMode>,
);
