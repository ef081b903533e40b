// Colours code. It loads with the first block that names a language.

import type { RootContent } from "hast";
import { common, createLowlight } from "lowlight";
import type { ReactNode } from "react";

const pause = () => new Promise((resume) => setTimeout(resume));

/** Sets up each language in a task of its own. All at once would block a slow phone. */
async function setUp() {
  const lowlight = createLowlight();
  for (const [name, grammar] of Object.entries(common)) {
    await pause();
    lowlight.register(name, grammar);
  }
  return lowlight;
}

let ready: ReturnType<typeof setUp> | undefined;

export async function highlight(language: string, code: string): Promise<ReactNode> {
  ready ??= setUp();
  const lowlight = await ready;
  await pause();
  if (!lowlight.registered(language)) return code;
  return lowlight.highlight(language, code, { prefix: "st-hl-" }).children.map(render);
}

function render(node: RootContent, key: number): ReactNode {
  if (node.type !== "element") return node.type === "text" ? node.value : null;
  const [name] = node.properties.className as string[];
  return <span key={key} className={name}>{node.children.map(render)}</span>;
}
