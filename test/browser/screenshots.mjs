// Takes the README's screenshots.
//
//   test/browser/run.sh units.test.mjs   # installs the dependencies
//
// Of the chat, while `SAMPLES=off DATA=$(mktemp -d) make chat` runs in another terminal:
//
//   node test/browser/screenshots.mjs chat
//
// Of the dashboard, while `make run` runs; its log shows the admin addresses. Before that, 150
// members publish for ten minutes to fill the charts:
//
//   node test/browser/screenshots.mjs dashboard http://127.0.0.1:8080 http://127.0.0.1:ADMIN_PORT [MINUTES]

import { setTimeout as sleep } from 'node:timers/promises';
import { launch, newPage } from './lib/browser.mjs';

const [what, origin = 'http://127.0.0.1:5173', admin, minutes = '10'] = process.argv.slice(2);
const IMAGES = new URL('../../docs/images/', import.meta.url).pathname;
const DESKTOP = { width: 980, height: 640 };
const PHONE = { width: 320, height: 640 };
const NAMES = ['Amara', 'Ben', 'Chiara', 'Dmitri', 'Elif', 'Femi', 'Hana', 'Ines', 'Jonas', 'Kofi', 'Lena', 'Mateo',
  'Noor',
  'Oskar', 'Priya', 'Rosa'];
const CHANNELS = {
  general: 140, support: 48, design: 31, 'match:7731': 22, 'auction:88': 17, 'doc:roadmap': 9, 'order:4711': 2,
};
const TALK = [
  ['Ada', 'Morning! Is the **rollout** done?'],
  ['Grace', 'Yes, and nobody lost a message. I only had to change this:\n```yaml\nreplicas: 5 # was 3\n```'],
  ['Edsger', '@Ada here are the numbers for the review.', 'Load test.pdf'],
];

/** Runs in a page. Shows the times between `from` and `to` as half an hour of a Tuesday morning. */
function showWorkingDay({ from, to }) {
  const morning = new Date(from);
  morning.setDate(morning.getDate() - (morning.getDay() + 5) % 7);
  morning.setHours(9, 41);
  const format = Object.getOwnPropertyDescriptor(Intl.DateTimeFormat.prototype, 'format');
  Object.defineProperty(Intl.DateTimeFormat.prototype, 'format', {
    get() {
      return (ts) => format.get.call(this)(morning.getTime() + 30 * 60_000 * (ts - from) / (to - from));
    },
  });
}

/** Runs in a page. Connects members to several channels, who publish until the page is closed. */
async function publishConstantly({ names, sizes }) {
  const { Starling } = await import('/demo/starling.js');
  const rooms = [];
  for (let i = 0; i < 160; i += 1) {
    const client = new Starling('/ws', { member: `${names[i % 16]} ${String.fromCharCode(65 + Math.floor(i / 16))}.` });
    for (const [name, size] of Object.entries(sizes)) {
      if ((i * 37 + name.length * 11) % 160 < size) rooms.push(client.channel(name));
    }
  }
  await Promise.all(rooms.map((room) => room.join()));
  const publish = () => {
    rooms[Math.floor(Math.random() * rooms.length)].publish('message', { text: 'x'.repeat(60) });
    setTimeout(publish, 1000 / (16 + 8 * Math.sin(Date.now() / 45_000) + 6 * Math.random()));
  };
  publish();
}

/** Takes a screenshot of the chat on a desktop and on a phone, side by side. */
async function chat(browser) {
  const call = async (page, path, data) => (await page.request.post(`${origin}/api/${path}`, { data })).json();
  const pages = {};
  const from = Date.now();
  for (const [name, avatar] of [['Ada', 2], ['Edsger', 4], ['Grace', 5]]) {
    pages[name] = await newPage(browser, { viewport: name === 'Grace' ? PHONE : DESKTOP, deviceScaleFactor: 2 });
    pages[name].id = (await call(pages[name], 'session', { name, avatar, password: 'screenshot' })).id;
  }
  const { Ada, Edsger, Grace } = pages;
  const show = async (page, channel) => {
    await page.goto('about:blank');
    await page.goto(`${origin}/#${channel}`);
  };
  const say = async (page, text, label = 'Message') => {
    await page.getByLabel(label, { exact: true }).fill(text);
    await page.getByLabel(label, { exact: true }).press('Enter');
    await page.waitForFunction(() => [...document.querySelectorAll('textarea')].every(({ value }) => !value)
      && !document.querySelector('[data-status=sending]'));
  };
  const act = async (page, text, label) => {
    const message = page.locator('.st-main .st-message', { hasText: text });
    await message.hover();
    await message.getByLabel(label, { exact: true }).click();
  };
  const [design, launchRoom] = [await call(Edsger, 'rooms', { name: 'Design' }), await call(Ada, 'rooms', { name: 'Launch' })];
  await call(Edsger, 'members', { channel: design, person: Ada.id });
  for (const { id } of [Edsger, Grace]) await call(Ada, 'members', { channel: launchRoom, person: id });
  for (const [page, channel, text] of [
    [Ada, 'chat:general', 'Lunch is at noon.'],
    [Edsger, design, 'Do you like the new icons?'],
    [Grace, await call(Grace, 'direct', { person: Ada.id }), 'Got a minute later?'],
  ]) {
    await show(page, channel);
    await say(page, text);
  }
  for (const page of [Ada, Edsger, Grace]) await show(page, launchRoom);
  for (const [name, text, file] of TALK) {
    const files = file ? [{ name: file, mimeType: 'application/pdf', buffer: Buffer.alloc(284_000) }] : [];
    await pages[name].locator('.st-main input[type=file]').setInputFiles(files);
    await say(pages[name], text);
  }
  for (const page of [Ada, Edsger]) {
    await act(page, 'nobody lost', 'React');
    await page.locator('.st-actions').getByRole('button', { name: '🎉' }).click();
  }
  await act(Grace, 'Morning', 'Reply in a thread');
  await say(Grace, 'One gateway at a time, in four minutes.', 'Reply');
  await act(Edsger, 'Morning', 'Reply in a thread');
  await say(Edsger, 'I was on the train, and did not even notice it :sunglasses:', 'Reply');
  await say(Grace, '@Edsger that was the plan.', 'Reply');
  const to = Date.now();
  for (const page of [Ada, Grace]) {
    await page.addInitScript(showWorkingDay, { from, to });
    await page.reload();
  }
  await Grace.getByText('that was the plan').waitFor();
  for (const text of ['3 replies', '3 here', 'Seen by', 'Got a minute']) await Ada.getByText(text).waitFor();
  await Ada.getByLabel('Message', { exact: true }).focus();
  for (const page of [Ada, Grace]) await page.mouse.move(0, 0);
  await Edsger.getByLabel('Message', { exact: true }).pressSequentially('Thanks');
  await Edsger.evaluate(() => setInterval(() => document.querySelector('.st-main textarea')
    .dispatchEvent(new Event('input', { bubbles: true })), 1_000));
  await Ada.getByText('is typing').waitFor();

  const both = await newPage(browser, {
    viewport: { width: DESKTOP.width + PHONE.width + 20, height: DESKTOP.height }, deviceScaleFactor: 2,
  });
  const img = (shot) => `<img src="data:image/png;base64,${shot.toString('base64')}">`;
  const style = `body { margin: 0; display: flex; gap: 20px }
    img { box-sizing: border-box; height: ${DESKTOP.height}px; border: 1px solid #8886; border-radius: 12px }`;
  for (const colorScheme of ['light', 'dark']) {
    const shots = await Promise.all([Ada, Grace].map(async (page) => {
      await page.emulateMedia({ colorScheme });
      return page.screenshot({ caret: 'hide' });
    }));
    await both.setContent(`<style>${style}</style>${shots.map(img).join('')}`);
    await both.screenshot({ path: `${IMAGES}chat-${colorScheme}.png`, omitBackground: true });
  }
}

async function dashboard(browser) {
  const page = await newPage(browser, { viewport: { width: 1180, height: 640 } });
  await page.goto(`${admin}/ui/`);
  await page.getByText('are connected').waitFor();
  await sleep(5_000);
  for (const colorScheme of ['light', 'dark']) {
    await page.emulateMedia({ colorScheme });
    await page.screenshot({ path: `${IMAGES}dashboard-${colorScheme}.png` });
  }
}

const browser = await launch();
if (what === 'chat') {
  await chat(browser);
} else {
  const busy = await newPage(browser);
  await busy.goto(origin);
  await busy.evaluate(publishConstantly, { names: NAMES, sizes: CHANNELS });
  await sleep(Number(minutes) * 60_000);
  await dashboard(browser);
}
await browser.close();
