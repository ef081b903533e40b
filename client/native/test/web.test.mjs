// The web build of examples/expo, with its backend and a real gateway. It has real layout and scrolling.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { after, afterEach, test } from "node:test";
import { newPage, OUT, until } from "../../../test/browser/lib/browser.mjs";
import { ROOT } from "../../../test/browser/lib/ui-site.mjs";
import { exif, SECRET, taggedPng } from "../../js/test/lib/pictures.mjs";
import { EXAMPLE, exportApp } from "./lib/example.mjs";
import { startSite } from "./lib/site.mjs";

const PHONE = { viewport: { width: 390, height: 800 }, isMobile: true, hasTouch: true, deviceScaleFactor: 2 };

const folder = exportApp("web", ["--platform", "web"], { EXPO_PUBLIC_BACKEND_URL: "/backend" });
const site = await startSite();
const env = { ...process.env, STARLING_URL: site.cluster.origin, PORT: "0" };
const server = spawn(process.execPath, ["server.mjs"], { cwd: EXAMPLE, env, stdio: ["ignore", "pipe", "inherit"] });
const [backend] = /http:\S+/.exec(await once(server.stdout, "data"));

site.server.removeAllListeners("request").on("request", async (request, response) => {
  const { url, method } = request;
  if (url.startsWith("/backend/")) {
    const answer = await fetch(backend + url.slice("/backend".length), { method, body: request, duplex: "half" });
    return response.writeHead(answer.status).end(await answer.text());
  }
  if (url.startsWith("/_expo/"))
    return response.writeHead(200, { "content-type": "text/javascript" }).end(readFileSync(folder + url));
  return response.writeHead(200, { "content-type": "text/html" }).end(readFileSync(`${folder}index.html`));
});

afterEach(async () => assert.deepEqual(await site.clear(), []));
after(async () => {
  server.kill();
  await site.stop();
});

const button = (page, name) => page.getByRole("button", { name, exact: typeof name === "string" });
const message = (page, text) => page.getByTestId("starling-message").filter({ hasText: text });
const field = (page, label = "Message") => page.getByRole("textbox", { name: label, exact: true });
const hold = (page, text) => message(page, text).getByText(text).last().click({ delay: 600 });
const texts = async (channel) => (await site.backend.history(channel)).messages.map(({ payload }) => payload?.text);

async function signIn(name, options) {
  const page = await newPage(site.browser, { ...PHONE, ...options });
  site.pages.push(page);
  await page.goto(site.origin);
  await page.getByRole("textbox").fill(name);
  await page.getByRole("textbox").press("Enter");
  await button(page, /General/).waitFor();
  return page;
}

async function say(page, text, label) {
  await field(page, label).fill(text);
  await button(page, "Send").click();
}

async function look(page, name) {
  for (const colorScheme of ["dark", "light"]) {
    await page.emulateMedia({ colorScheme });
    await page.evaluate(() => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done))));
    await page.screenshot({ path: `${OUT}native-${name}-${colorScheme}.png`, animations: "disabled" });
  }
}

test("two people sign in, and talk with photos, reactions, quotes and threads", async () => {
  const channel = await site.room("Launch", "ada", "grace", "edsger");
  const first = await site.say(channel, "grace", "Hi all! Is the **rollout** done?");
  await site.say(channel, "edsger", "I'll check", { about: first });
  await site.say(channel, "edsger", "Yes, and I only had to change this:\n```yaml\nreplicas: 5 # was 3\n```");
  await site.say(await site.room("Design", "ada"), "grace", "The new icons are in, have a look when you can");
  await site.say(await site.room("Linus", "ada"), "linus", "Lunch at noon? 🍜");
  const [ada, grace] = [await signIn("Ada"), await signIn("Grace")];
  await look(ada, "rooms");
  for (const page of [ada, grace]) await button(page, /Launch/).click();

  await button(ada, "Attach files").click();
  const chooser = ada.waitForEvent("filechooser");
  await button(ada, "Photos and videos").click();
  const buffer = taggedPng(readFileSync(`${ROOT}docs/images/dashboard-dark.png`), exif(1));
  await (await chooser).setFiles({ name: "load.png", mimeType: "image/png", buffer });
  await button(ada, "Remove load.png").waitFor();
  await say(ada, "The load looks fine");
  await button(grace, "load.png").locator("img").waitFor({ state: "attached" });
  await button(grace, "load.png").click();
  const viewed = await until(
    () =>
      grace
        .getByRole("dialog")
        .locator("img")
        .evaluateAll((all) => all.map(({ src }) => src)),
    (all) => all.length === 2,
    "the picture",
  );
  assert.ok(!Buffer.from(await (await fetch(viewed[1])).arrayBuffer()).includes(SECRET));
  // Turning the phone, and dragging over the picture, are nothing for the chat below it.
  await grace.setViewportSize({ width: 800, height: 390 });
  await grace.getByLabel("Back to the rooms").waitFor({ state: "detached" });
  await grace.mouse.move(100, 200);
  await grace.mouse.down();
  await grace.mouse.move(300, 200, { steps: 5 });
  await grace.mouse.up();
  await grace.setViewportSize(PHONE.viewport);
  await button(grace, "Close").click();
  assert.equal(await grace.getByLabel("Remove the quote").count(), 0);

  await hold(grace, "The load looks fine");
  await button(grace, "🎉").click();
  await button(ada, "🎉 1").waitFor();
  await hold(grace, "The load looks fine");
  await button(grace, "Quote").click();
  await field(grace).pressSequentially("Well done, @A");
  await ada.getByText("Grace is typing").waitFor();
  await button(grace, "Ada").click();
  await button(grace, "Send").click();
  await message(ada, "Well done, @Ada").getByText("The load looks fine").waitFor();
  await say(ada, "Thanks!");
  await ada.getByText("Seen by Grace").waitFor();
  await look(ada, "room");

  await hold(ada, "Thanks!");
  await button(ada, "Edit").hover();
  await look(ada, "menu");
  await button(ada, "Edit").click();
  await field(ada, "Edit the message").fill("Thank you!");
  await button(ada, "Save").click();
  await message(grace, "Thank you!").waitFor();
  await button(ada, "1 reply").click();
  await say(ada, "It is", "Reply");
  await button(grace, "2 replies").waitFor();
  await look(ada, "thread");

  await ada.setViewportSize({ width: 1024, height: 700 });
  await button(ada, "Search rooms and messages").click();
  await until(
    async () => (await (await site.connect("ada")).search("rollout")).messages,
    ({ length }) => length > 0,
    "the index",
  );
  await ada.getByRole("searchbox").fill("rollout");
  await button(ada, /Is the rollout done/).click();
  await field(ada).waitFor();
  await look(ada, "tablet");

  // This is docs/images/native.png.
  const pictureOf = (name) => `<img src="data:image/png;base64,${readFileSync(`${OUT}native-${name}.png`, "base64")}">`;
  const sheet = await newPage(site.browser, { viewport: { width: 900, height: 600 }, deviceScaleFactor: 1.5 });
  site.pages.push(sheet);
  await sheet.setContent(`<style>body { margin: 0; height: 600px; display: flex; justify-content: space-evenly; align-items: center }
    img { width: 280px; border: 1px solid #8886; border-radius: 20px }</style>${["rooms-light", "room-light", "menu-dark"].map(pictureOf).join("")}`);
  await sheet.screenshot({ path: `${OUT}native.png`, omitBackground: true });
});

test("a long room opens at its end, keeps its place while older messages load, and renders few rows", async () => {
  const channel = await site.room("Long", "long");
  for (let i = 0; i < 160; i++)
    await site.say(channel, i % 3 ? "ben" : "cy", `No. ${i}.${" More words.".repeat(i % 7)}`);
  const page = await signIn("Long");
  // An older page waits, so that we know where the reader is when it arrives.
  const held = [];
  await page.routeWebSocket(/\/ws/, (socket) => {
    const gateway = socket.connectToServer();
    socket.onMessage((frame) => (/"before"/.test(frame) ? held.push(() => gateway.send(frame)) : gateway.send(frame)));
  });
  await page.reload();
  await button(page, /^Long/).click();
  const list = page.getByTestId("starling-messages");
  const inView = () =>
    list.evaluate((frame) => {
      const { top, bottom } = frame.getBoundingClientRect();
      return [...frame.querySelectorAll("[data-testid=starling-message]")]
        .map((row) => ({
          number: Number(/No\. (\d+)/.exec(row.textContent)?.[1]),
          ...row.getBoundingClientRect().toJSON(),
        }))
        .filter((row) => row.top >= top && row.bottom <= bottom + 1)
        .sort((a, b) => a.top - b.top)
        .map((row) => [row.number, Math.round(row.top)]);
    });
  await until(inView, (rows) => rows.at(-1)?.[0] === 159, "the end");
  await site.say(channel, "ben", "No. 160.");
  await until(inView, (rows) => rows.at(-1)?.[0] === 160, "the new message");

  await list.hover();
  const scrollUp = async () => {
    await page.mouse.wheel(0, -300);
    return list.evaluate(({ scrollTop }) => scrollTop);
  };
  await until(scrollUp, (top) => top === 0 && held.length > 0, "the oldest loaded message");
  // The reader rests a few rows further down, and is scrolling again when the page arrives. The list shows no sign
  // of having come to rest, which takes it 200 ms.
  await list.evaluate((frame) => (frame.scrollTop = 150));
  await page.waitForTimeout(500);
  const finger = await list.evaluate((frame) => {
    frame.scrollTop = 0;
    return setInterval(() => frame.dispatchEvent(new Event("scroll")), 16);
  });
  const [before] = await until(inView, (rows) => rows[0]?.[0] === 111, "the first row");
  const height = await list.evaluate(({ scrollHeight }) => scrollHeight);
  held.shift()();
  await until(
    () => list.evaluate(({ scrollHeight }) => scrollHeight),
    (now) => now > height * 1.5,
    "the older page",
  );
  await page.evaluate((timer) => clearInterval(timer), finger);
  await until(
    inView,
    (rows) => rows.some(([number, top]) => number === before[0] && Math.abs(top - before[1]) <= 2),
    `the same place, ${before}`,
  );
  assert.ok((await page.getByTestId("starling-message").count()) < 45);

  await site.say(channel, "ben", "No. 161.");
  await button(page, "1 new message").click();
  await until(inView, (rows) => rows.at(-1)?.[0] === 161, "the end again");
});

/** Waits until a message lies inside of the list's frame. */
const seen = (page, text) =>
  until(
    () =>
      page.getByTestId("starling-messages").evaluate((frame, part) => {
        const rows = [...frame.querySelectorAll("[data-testid=starling-message]")];
        const row = rows.find(({ textContent }) => textContent.includes(part))?.getBoundingClientRect();
        const { top, bottom } = frame.getBoundingClientRect();
        return row?.top >= top && row.bottom <= bottom + 1;
      }, text),
    Boolean,
    text,
  );

test("a button leads to the first unread message, also if that is not loaded", async () => {
  const client = await site.connect("behind");
  const page = await signIn("Behind");
  for (const count of [35, 80]) {
    const channel = await site.room(`With ${count}`, "behind");
    await client.channel(channel).markRead(await site.say(channel, "ben", "Read"));
    for (let i = 0; i < count; i++) await site.say(channel, "ben", `No. ${i}.`);
    await button(page, new RegExp(`With ${count}.*No. ${count - 1}`)).click();
    await button(page, "First unread message").click();
    await seen(page, "No. 0.");
    await button(page, /^Latest messages/).click();
    await seen(page, `No. ${count - 1}.`);
    await button(page, "Back to the rooms").click();
  }
});

test("after a link or a quote has led to the last messages, the list still follows and marks them", async () => {
  const channel = await site.room("Linked", "linked");
  for (let i = 0; i < 40; i++) await site.say(channel, "ben", `No. ${i}.`);
  const payload = { text: "@Linked look", mentions: [{ id: "linked", name: "Linked" }] };
  await site.say(channel, "ben", "", { payload });
  const [page, client] = [await signIn("Linked"), await site.connect("linked")];
  await button(page, "Mentions").click();
  await button(page, /look/).click();
  await seen(page, "look");
  const hasRead = () =>
    until(
      () => client.unread([channel]),
      ({ unread }) => unread[channel] === 0,
      "the mark",
    );
  await hasRead();
  const quote = await site.say(channel, "ben", "Quoted");
  await site.say(channel, "ben", "", { payload: { text: "The reply", quote } });
  await seen(page, "The reply");
  await message(page, "The reply").getByText("Quoted").click();
  for (let i = 40; i < 45; i++) await site.say(channel, "ben", `No. ${i}.`);
  await seen(page, "No. 44.");
  await hasRead();
});

test("it loads older pages until they fill the screen", async () => {
  const channel = await site.room("Cleared", "cleared");
  await site.say(channel, "ben", "Before the spam");
  for (let i = 0; i < 110; i++) await site.say(channel, "spammer", "Buy now");
  await site.say(channel, "ben", "After the spam");
  await site.backend.deleteMemberMessages("spammer");
  const page = await signIn("Cleared");
  await button(page, /After the spam/).click();
  await seen(page, "Before the spam");
});

test("without a gateway, it opens with what it has stored, and sends later", async () => {
  const channel = await site.room("Tunnel", "offline");
  await site.say(channel, "ben", "Before the tunnel");
  const page = await signIn("Offline");
  await button(page, /Tunnel/).click();
  const hasStored = (text) => page.waitForFunction((part) => Object.entries(localStorage).join().match(part), text);
  await hasStored("page chat:[^,]*,.*Before the tunnel");

  let isOnline = false;
  await page.context().routeWebSocket(/\/ws/, (socket) => (isOnline ? socket.connectToServer() : socket.close()));
  await page.reload();
  await button(page, /Tunnel/).click();
  await message(page, "Before the tunnel").waitFor();
  await say(page, "From the tunnel");
  await page.getByText("You are offline. Messages are sent later.").waitFor();
  await hasStored("From the tunnel");
  const next = await page.context().newPage();
  await page.close();
  isOnline = true;
  await next.goto(site.origin);
  await until(
    () => texts(channel),
    (all) => `${all}` === "Before the tunnel,From the tunnel",
    "the message",
  );

  await button(next, /Sign out/).click();
  await button(next, "Sign in").waitFor();
  assert.doesNotMatch(await next.evaluate(() => Object.values(localStorage).join()), /tunnel/);
});
