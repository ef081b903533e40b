// Lets the client and the elements of a release leave unfinished work in a browser, and writes its storage to fixtures.
//
//   write-browser.mjs RELEASE FIXTURES
//
// RELEASE is a folder with its code, in which client/js is built.

import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { until } from "../../../browser/lib/browser.mjs";
import { act, button, field, message, say } from "../../../browser/lib/ui-steps.mjs";
import { saveFixture, SUFFIX } from "./fixture.js";
import { apps, backend, inBrowser, nameOf, site, Tab, textsIn } from "./tab.mjs";

const [release, folder] = process.argv.slice(2);
const BYTES = Buffer.from("The agenda");

/** Lets `work` use an app as Ann, in rooms with Ben, and saves the fixture. `work` may return its uploads. */
async function write(name, app, titles, work) {
  // All releases use the same gateway, so the names only get the fixtures' suffix at the end.
  const suffix = `-${Math.random().toString(36).slice(2)}`;
  const [ann, ben] = [`ann${suffix}`, `ben${suffix}`];
  const channels = titles.map((title) => `club:${title.toLowerCase()}${suffix}`);
  for (const [i, channel] of channels.entries()) {
    for (const member of [ann, ben]) await backend.setMembership(channel, member, { data: { title: titles[i] } });
  }
  const publish = (from, text) => (
    backend.publish(channels[0], { type: "message", from, info: { name: nameOf(from) }, payload: { text } }));
  const tab = await Tab.open({ release, member: ann });
  const show = () => tab.show(app(ann, channels));
  const uploads = await work({ tab, page: tab.page, channel: channels[0], ann, ben, publish, show });
  const path = `${folder}/${name}.json`;
  await saveFixture(path, site, { member: ann, channels, uploads, device: await tab.leave() });
  writeFileSync(path, readFileSync(path, "utf8").replaceAll(suffix, SUFFIX));
  await tab.close();
}

const arrives = (channel, text) => until(() => textsIn(channel), (all) => all.includes(text), text);

/** An editor resets its text just before it takes the focus. */
async function openEditor(page, text) {
  await act(message(page, text), "Edit");
  await field(page, "Edit the message").and(page.locator(":focus")).waitFor();
}

/** The first message arrives, but its answer does not. */
async function writeInRoom({ tab, page, channel, ann, publish, show }) {
  for (const text of ["At ten", "In the hall"]) await publish(ann, text);
  await show();
  await message(page, "At ten").waitFor();
  tab.network = "mute";
  await say(page, "Arrived");
  await arrives(channel, "Arrived");
  await tab.disconnect();
  for (const text of ["Second", "Third"]) await say(page, text);
  await openEditor(page, "In the hall");
  await say(page, "In the garden", "Edit the message");
  await openEditor(page, "At ten");
  await field(page, "Edit the message").fill("At noon");
  await field(page).fill("A draft");
  await tab.saves("Third", "A draft");
}

/** The client saves the messages of a list without `ordered`, and the questions of an AI chat. */
async function writeWithClient({ tab, channel, show }) {
  const send = (text) => tab.evaluate(`app.list.send("message", { text: "${text}" })`);
  await show();
  await tab.evaluate("app");
  tab.network = "mute";
  await send("Arrived");
  await arrives(channel, "Arrived");
  await tab.disconnect();
  await send("Second");
  await tab.evaluate('void app.chat.sendMessage({ text: "A question" })');
  await tab.saves("Second", "A question");
}

/** Leaves one of each kind of work that outlives a tab. */
async function writeInChat({ tab, page, channel, ann, ben, publish, show }) {
  const attach = (name) => page.locator("input[type=file]").first().setInputFiles({ name, mimeType: "text/plain", buffer: BYTES });
  await publish(ben, "Hello");
  await publish(ann, "In the hall");
  const deleted = await publish(ann, "Delete me");
  await backend.block(ann, "eve");
  await show();
  await message(page, "Hello").waitFor();
  await button(page, "Turn notifications on").click();
  await button(page, "Turn notifications off").waitFor();
  await button(page, "Settings").click();
  await page.getByText("Turn all sounds off").click();

  tab.isRefusing = true;
  await say(page, "Refused");
  await message(page, "Refused").getByText("Not sent").waitFor();
  tab.isRefusing = false;
  const uploaded = page.waitForResponse((response) => response.request().method() === "PUT");
  await attach("agenda.txt");
  const { id } = await (await uploaded).json();
  await tab.saves(id);

  await tab.disconnect();
  await say(page, "With a file");
  await act(message(page, "Hello"), "Quote");
  await field(page).pressSequentially("Thanks @b");
  await page.getByRole("option", { name: "Ben" }).click();
  await field(page).press("Enter");
  await act(message(page, "Hello").first(), "Reply in a thread");
  await say(page, "In a thread", "Reply");
  await field(page, "Reply").fill("A draft in a thread");
  await button(page, "Close the thread").click();
  await openEditor(page, "In the hall");
  await say(page, "In the garden", "Edit the message");
  await act(message(page, "Delete me"), "Delete");
  await button(page.getByRole("alertdialog"), "Delete").click();
  await attach("lost.txt");
  await say(page, "Not uploaded");
  await field(page).fill("A draft");
  await tab.saves("With a file", "Thanks", "In a thread", "In the garden", `change ${deleted.mid}`, "Not uploaded");
  return [{ id, channel, name: "agenda.txt", base64: BYTES.toString("base64") }];
}

/** With `storage`, the client also keeps the inbox, the room's page and the drafts, a second after their change. */
async function writeInOfflineChat(context) {
  const uploads = await writeInChat(context);
  const stored = () => context.tab.storage().then(({ databases }) => JSON.stringify(databases));
  for (const text of ["inbox", "Hello", "A draft in a thread", 'A draft\\"']) {
    await until(stored, (all) => all.includes(text), text);
  }
  return uploads;
}

await inBrowser(async () => {
  await write("room", apps.room, ["Launch"], writeInRoom);
  await write("client", apps.client, ["List", "AI"], writeWithClient);
  if (!existsSync(`${release}/client/js/src/indexeddb.ts`)) return; // Its work ends with the tab.
  await write("chat", apps.chat, ["Launch"], writeInChat);
  await write("offline-chat", apps.offlineChat, ["Launch"], writeInOfflineChat);
});
