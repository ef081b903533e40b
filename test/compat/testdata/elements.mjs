// Prints, as JSON, what the elements offer to pages: those in the folder of a release, or else today's.
//
//   elements.mjs [RELEASE]

import { randomUUID } from "node:crypto";
import { until } from "../../browser/lib/browser.mjs";
import { act, button, message, say } from "../../browser/lib/ui-steps.mjs";
import { backend, element, ELEMENTS, inBrowser, SCRIPT, Tab } from "./devices/tab.mjs";

/** Runs in a page, and adds what its elements have at the moment to `offered`. */
function noteElements() {
  for (const host of document.body.children) {
    if (!host.shadowRoot) continue;
    const note = (kind, names) => names.forEach((name) => globalThis.offered.add(`${host.localName} ${kind} ${name}`));
    const all = (selector) => [...host.shadowRoot.querySelectorAll(selector)];
    note("attribute", host.constructor.observedAttributes);
    const properties = Object.entries(Object.getOwnPropertyDescriptors(host.constructor.prototype));
    note("property", properties.filter(([, { set }]) => set).map(([name]) => name));
    note("slot", all("slot").filter((slot) => slot.assignedNodes().length > 0).map(({ name }) => name));
    for (const name of all("[part]").flatMap(({ part }) => [...part])) globalThis.offered.add(`part ${name}`);
  }
}

/** Runs in a page, and adds the events that bubble up to `offered`, with the fields of their details. */
function noteEvents() {
  globalThis.offered = new Set();
  const dispatch = EventTarget.prototype.dispatchEvent;
  EventTarget.prototype.dispatchEvent = function (event) {
    if (event.type.startsWith("starling-") && event.bubbles) {
      const fields = Object.keys(event.detail ?? {}).map((name) => `detail.${name}`);
      for (const name of ["", ...fields, event.cancelable ? "cancelable" : ""]) {
        globalThis.offered.add(`event ${event.type} ${name}`.trim());
      }
    }
    return dispatch.call(this, event);
  };
}

/** Brings the elements into the states that have all of their events, slots and parts. */
async function offeredBy(release) {
  const member = randomUUID();
  const channel = `room:${member}`;
  await backend.setMembership(channel, member);
  await backend.publish(channel, { type: "message", from: "tom", payload: { text: "Welcome" } });
  const slots = (...names) => names.map((name) => `<p slot="${name}">Own ${name}</p>`).join("");
  const tab = await Tab.open({ release, member });
  await tab.show(`<script>(${noteEvents})()</script>${ELEMENTS}${element("badge")}
    ${element("chat", 'mark-read="false"', slots("header", "rooms", "footer", "signed-out"))}
    ${element("popup", `channel="${channel}"`)}`);
  const { page } = tab;
  const noteWith = (locator) => locator.first().waitFor().then(() => page.evaluate(noteElements));
  const chat = page.locator("starling-chat");
  await page.locator("starling-badge").getByRole("img", { name: "1 unread" }).waitFor();
  await noteWith(message(page, "Welcome"));
  await act(message(page, "Welcome"), "Reply in a thread");
  await say(page, "A reply", "Reply");
  await noteWith(message(page, "A reply"));
  await button(page, "Close the thread").click();
  await say(page, "Mine");
  const latest = async () => (await backend.history(channel)).messages.at(-1);
  const { mid } = await until(latest, ({ payload }) => payload.text === "Mine", "the own message");
  await backend.publish(channel, { type: "reaction", from: "tom", about: mid, payload: { text: "👍" } });
  await noteWith(message(page, "Mine").getByRole("button", { name: /👍/, pressed: false }));
  await act(message(page, "Mine"), "Delete");
  await noteWith(page.getByRole("alertdialog"));
  await button(page, "Cancel").click();
  await chat.evaluate((host, html) => host.insertAdjacentHTML("beforeend", html), slots("content"));
  await noteWith(page.getByText("Own content"));
  await page.getByRole("button", { name: /Open the chat/ }).click();
  await noteWith(message(page.locator("starling-popup"), "Mine"));
  await page.locator("starling-popup").evaluate((popup) => { popup.room = () => popup.missing.title; });
  await page.waitForFunction('offered.has("event starling-error")');
  await page.evaluate(async (url) => (await import(url)).signOut(), SCRIPT);
  await noteWith(page.getByText("Own signed-out"));
  const exported = await page.evaluate(async (url) => Object.keys(await import(url)), SCRIPT);
  return [...await page.evaluate("[...offered]"), ...exported.map((name) => `export ${name}`)].sort();
}

console.log(JSON.stringify(await inBrowser(() => offeredBy(process.argv[2]))));
