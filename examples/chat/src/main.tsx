import { StarlingProvider } from "@starling/client/react";
import { StrictMode } from "react";
import { createRoot } from "react-dom/client";
import "@starling/ui/styles.css";
import "./styles/colors.css";
import "./styles/base.css";
import "./styles/layout.css";
import { App } from "./App";
import { Options } from "./Options";
import { SignIn } from "./SignIn";
import { starling } from "./state/chat";
import { me } from "./state/directory";

// A file that is dropped beside its target would replace the page.
for (const type of ["dragover", "drop"] as const) {
  addEventListener(type, (event) => {
    if (event.dataTransfer?.types.includes("Files")) event.preventDefault();
  });
}

createRoot(document.getElementById("root")!).render(
  <StrictMode>
    {me ? <StarlingProvider client={starling}><Options><App me={me} /></Options></StarlingProvider> : <SignIn />}
  </StrictMode>,
);
