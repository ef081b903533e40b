// Gives today's client and elements the browser storage of a release, and checks what their member gets.
//
//   open-browser.mjs FIXTURES...
//
// Each argument is the folder with the fixtures of one release.

import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import { until } from "../../../browser/lib/browser.mjs";
import { act, button, entry, field, message, say } from "../../../browser/lib/ui-steps.mjs";
import { restoreFixture } from "./fixture.js";
import { apps, backend, inBrowser, site, Tab, textsIn } from "./tab.mjs";

/** Runs a check with a tab that has a fixture's storage, and is about to show an app. */
async function open(path, app, check, { isNewTab = false } = {}) {
  console.log(`${path}: ${check.name}`);
  const { member, rooms, device } = await restoreFixture(path, site);
  const tab = await Tab.open({ member, storage: isNewTab ? { ...device, session: {} } : device });
  const show = () => tab.show(app(member, rooms.map(({ channel }) => channel)));
  const [{ channel, members, messages }] = rooms;
  const ben = members.find((one) => one.member !== member).member;
  await check({ tab, page: tab.page, show, channel, ann: member, ben, firstMid: messages[0].mid });
  await tab.close();
}

const hasValue = (locator, value) => until(() => locator.inputValue(), (now) => now === value, `the draft "${value}"`);

/** Waits for the last of some messages, and then expects exactly those. */
async function stores(channel, ...expected) {
  const last = expected.at(-1);
  assert.deepEqual(await until(() => textsIn(channel), (all) => all.includes(last), last), expected);
}

async function roomContinues({ page, show, channel }) {
  const texts = ["At ten", "In the hall", "Arrived", "Second", "Third"];
  for (const next of ["After the upgrade", "After a reload"]) {
    await show();
    await hasValue(field(page), "A draft");
    await hasValue(field(page, "Edit the message"), "At noon");
    await page.getByText("Not changed").first().waitFor();
    await say(page, next);
    texts.push(next);
    await stores(channel, ...texts);
    await field(page).fill("A draft");
  }
}

async function nextMemberGetsNothing({ tab, page, show, channel, ben }) {
  tab.member = ben;
  await show();
  await message(page, "At ten").waitFor();
  assert.equal(await field(page).inputValue(), "");
  await say(page, "Mine");
  await stores(channel, "At ten", "In the hall", "Arrived", "Mine");
}

async function clientContinues({ tab, show, channel }) {
  await show();
  await stores(channel, "Arrived", "Second");
  const questions = () => tab.evaluate("app.chat.messages.map(({ parts }) => parts[0].text)");
  assert.deepEqual(await until(questions, (all) => all.length > 0, "the question"), ["A question"]);
  await show();
  await tab.evaluate('app.list.send("message", { text: "Third" })');
  await stores(channel, "Arrived", "Second", "Third");
}

/** Waits until a condition holds. Meanwhile, it presses a message's "Try again" and "Save" whenever they appear. */
function finishes(row, isDone, what) {
  const step = async () => {
    const next = row.getByRole("button", { name: /^(Try again|Save)$/ }).first();
    if (await next.isVisible()) await next.dispatchEvent("click", {}, { timeout: 1000 }).catch(() => {});
    return isDone();
  };
  return until(step, Boolean, what);
}

/** Checks the work of writeInChat in write-browser.mjs, in a chat that is on the page. */
async function workContinues({ page, channel, ann, ben, firstMid }, { sendsReply }) {
  await stores(channel, "Hello", "In the hall", "Delete me", "With a file", "Thanks @Ben");
  const [withFile, thanks] = (await backend.history(channel, { related: 0 })).messages.slice(-2);
  assert.deepEqual(thanks.payload, { text: "Thanks @Ben", mentions: [{ id: ben, name: "Ben" }], quote: firstMid, notify: [ben] });
  const file = await backend.file(channel, withFile.payload.files[0].id, { mid: withFile.mid });
  assert.deepEqual([withFile.from, file.name, await (await fetch(file.url)).text()], [ann, "agenda.txt", "The agenda"]);

  const has = async (text) => (await textsIn(channel)).includes(text);
  const editor = page.getByRole("article").filter({ has: field(page, "Edit the message") });
  await finishes(message(page, /In the (hall|garden)/).or(editor), () => has("In the garden"), "the edit");
  await finishes(message(page, "Delete me"), async () => !(await has("Delete me")), "the deletion");
  // The release has not kept this file, but the member must still find the text.
  await message(page, "Not uploaded").getByRole("alert").first().waitFor();
  // A refused message waits for its author.
  await message(page, "Refused").getByText("Not sent").waitFor();
  await button(message(page, "Refused"), "Try again").click();
  await stores(channel, "Hello", "In the garden", "With a file", "Thanks @Ben", "Refused");

  await button(page, "Turn notifications off").waitFor();
  const headers = { Authorization: `Bearer ${process.env.KEY}` };
  const { devices } = await (await fetch(`http://${site.address}/v1/members/${ann}/devices`, { headers })).json();
  assert.equal(devices.length, 1);
  await button(page, "Settings").click();
  await page.getByText("Turn sounds on").waitFor();
  await page.keyboard.press("Escape");

  await act(message(page, "Hello").first(), "Reply in a thread");
  const reply = message(page, "In a thread");
  await reply.waitFor();
  const hasReply = async () => isDeepStrictEqual(await textsIn(channel, { about: firstMid }), ["In a thread"]);
  // In a new tab, today's code takes the reply for a message whose file is lost, and only shows its text.
  if (sendsReply) await finishes(reply, hasReply, "the reply");
}

async function hasDrafts(page) {
  await hasValue(field(page), "A draft");
  await hasValue(field(page, "Reply"), "A draft in a thread");
}

async function reloadContinues(context) {
  await context.show();
  await workContinues(context, { sendsReply: true });
  await hasDrafts(context.page);
}

/** Without `storage`, the drafts end with their tab. */
async function newTabContinues(context) {
  await context.show();
  await workContinues(context, { sendsReply: false });
}

async function offlineChatContinues(context) {
  const { tab, page, show } = context;
  tab.network = "down";
  await show();
  await entry(page, "Launch").waitFor();
  await button(page, "Blocked people").waitFor();
  for (const text of ["Hello", "Delete me", "With a file"]) await message(page, text).first().waitFor();
  await hasValue(field(page), "A draft");
  tab.network = "up";
  await page.evaluate(() => dispatchEvent(new Event("online")));
  await workContinues(context, { sendsReply: false });
  await hasDrafts(page);
}

await inBrowser(async () => {
  for (const folder of process.argv.slice(2)) {
    await open(`${folder}/room.json`, apps.room, roomContinues);
    await open(`${folder}/room.json`, apps.room, nextMemberGetsNothing);
    await open(`${folder}/client.json`, apps.client, clientContinues);
    if (!existsSync(`${folder}/chat.json`)) continue; // The release's work ends with the tab.
    await open(`${folder}/chat.json`, apps.chat, reloadContinues);
    await open(`${folder}/chat.json`, apps.chat, newTabContinues, { isNewTab: true });
    await open(`${folder}/offline-chat.json`, apps.offlineChat, offlineChatContinues, { isNewTab: true });
  }
});
