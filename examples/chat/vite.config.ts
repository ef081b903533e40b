import react from "@vitejs/plugin-react";
import { defineConfig, type Plugin } from "vite";

const host = process.env.HOST ?? "127.0.0.1";

/** Lets the page's Content-Security-Policy allow files from the gateways. */
function allowFiles(): Plugin {
  let files = "";
  return {
    name: "allow-files",
    configResolved({ env }) {
      const url = String(env.VITE_STARLING_URL);
      if (URL.canParse(url)) files = new URL("v1/files/", url.replace(/^ws/, "http")).href;
    },
    transformIndexHtml: (html) => html.replaceAll("FILES_URL", files),
  };
}

export default defineConfig({
  plugins: [react(), allowFiles()],
  // Two chats that start at the same time would replace each other's files.
  cacheDir: `node_modules/.vite/${host}`,
  // Our packages are links into this repository, where each has a React of its own.
  resolve: { dedupe: ["react", "react-dom"] },
  server: {
    strictPort: true,
    proxy: { "/api": `http://${host}:3001` },
    // By default, Vite serves this whole folder to everybody, with the secrets and the database.
    fs: { allow: ["index.html", "src", "shared", "node_modules"] },
  },
});
