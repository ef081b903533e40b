// Whether the member wants to hear new messages. It applies to all tabs of this browser.

import { attempt } from "@starling/client/sharing";

const NAME = "starling-silent";

export const isSoundOn = (): boolean => !attempt(() => window.localStorage.getItem(NAME));

/** It does nothing if the browser blocks localStorage. */
export function setSoundOn(isOn: boolean): void {
  attempt(() => (isOn ? localStorage.removeItem(NAME) : localStorage.setItem(NAME, "1")));
}
