// The custom elements on ordinary sites: beside other libraries' bars, dialogs, shortcuts and uploads.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { build } from 'esbuild';
import { OUT, until } from './lib/browser.mjs';
import { emitted, hasValue, signedOut, useApp } from './lib/elements-site.mjs';
import { ROOT } from './lib/ui-site.mjs';
import { button, drop, entry, field, gone, joined, message } from './lib/ui-steps.mjs';

const app = useApp();
const CHAT = '<starling-chat token-url="/token"></starling-chat>';
const BOOTSTRAP = '<link rel="stylesheet" href="/bootstrap.css"><script src="/bootstrap.js"></script>';
const modal = (body) => `<button data-bs-toggle="modal" data-bs-target="#modal">Open</button>
  <div id="modal" class="modal" tabindex="-1"><div class="modal-dialog modal-xl"><div class="modal-content">
  <button data-bs-dismiss="modal">Done</button>${body}</div></div></div>`;
const unread = async (member, channel) => (await app.site.backend.unread(member, [channel])).unread[channel] ?? 0;
const isRead = (member, channel) => until(() => unread(member, channel), (count) => count === 0, 'the unread messages');
/** Returns the name of the element with the focus. It costs less than a locator, and tests ask after each key. */
const focusedName = (page) => page.evaluate(() => {
  const element = document.activeElement.shadowRoot?.activeElement ?? document.activeElement;
  return element.ariaLabel ?? element.textContent;
});

async function pressUntil(page, key, name) {
  for (let presses = 0; await focusedName(page) !== name; presses++) {
    assert.ok(presses < 100, `${key} does not reach ${name}`);
    await page.keyboard.press(key);
  }
}

const isOnTop = (locator) => locator.evaluate((node) => {
  const { x, y, width, height } = node.getBoundingClientRect();
  return node.contains(node.getRootNode().elementFromPoint(x + width / 2, y + height / 2));
});

test("a popup lies above Bootstrap's bars, and below its modal", async () => {
  const { member } = await app.member();
  const bars = ['sticky-top', 'fixed-bottom'].map((name) => `<div class="navbar ${name}" style="height: 99px"></div>`);
  const body = `<starling-popup token-url="/token"></starling-popup>${bars.join('')}${modal('')}`;
  const page = await app.open(member, body, { head: `${BOOTSTRAP}<style>h1 { display: none }</style>` });
  await button(page, 'Open the chat').click();
  await entry(page, 'Launch').click();
  for (const name of ['Back to the rooms', 'Close the chat']) assert.ok(await isOnTop(button(page, name)), name);
  await button(page, 'Open').click();
  await button(page, 'Done').waitFor();
  assert.equal(await isOnTop(field(page)), false);
});

test("messages stay unread behind Bootstrap's modal, but not beside a banner that only claims to be one", async () => {
  const { member, channel } = await app.member();
  const banner = '<div role="dialog" aria-modal="true" class="fixed-bottom">We use cookies.</div>';
  const page = await app.open(member, modal('') + CHAT + banner, { head: BOOTSTRAP });
  await field(page).click();
  await isRead(member, channel);
  await button(page, 'Open').click();
  await button(page, 'Done').waitFor();
  await app.site.say(channel, 'ben', 'Behind');
  await message(page, 'Behind').waitFor();
  // The client reports what was read every two seconds.
  await page.waitForTimeout(2500);
  assert.equal(await unread(member, channel), 1);
  await button(page, 'Done').click();
  await isRead(member, channel);
});

const DIALOGS = {
  "Bootstrap's modal": () => [modal(`${CHAT}<span tabindex="0"></span>`), BOOTSTRAP],
  'focus-trap': () => [
    `<button onclick="box.hidden = false; trap.activate()">Open</button>
    <div id="box" hidden><button>Done</button>${CHAT}</div><button>Outside</button>
    <script>
      const trap = focusTrap.createFocusTrap('#box', {
        tabbableOptions: { getShadowRoot: true }, onDeactivate: () => { box.hidden = true; },
      });
    </script>`,
    '<script src="/tabbable.js"></script><script src="/focus-trap.js"></script>',
  ],
  async "Radix's dialog"() {
    await build({
      entryPoints: [`${ROOT}test/browser/elements/radix.jsx`], outfile: `${OUT}elements/radix.js`, bundle: true,
      jsx: 'automatic', nodePaths: [`${ROOT}test/browser/ui/node_modules`],
    });
    return ['<div id="app"></div><button>Outside</button>', '<script type="module" src="/radix.js"></script>'];
  },
};
for (const [name, make] of Object.entries(DIALOGS)) {
  test(`in ${name}, the keyboard reaches the chat from both sides, and leaves it`, async () => {
    const [{ member, channel }, [body, head]] = [await app.member(), await make()];
    const page = await app.open(member, body, { head });
    await button(page, 'Open').click();
    await joined(page);
    await button(page, 'Done').focus();
    for (const key of ['Tab', 'Shift+Tab']) {
      for (const stop of ['Message', 'Done']) await pressUntil(page, key, stop);
    }
    await isRead(member, channel);
    await field(page).press('Escape');
    await gone(field(page));
  });
}

test("typing and dropped files reach neither the page's listeners nor its form, but its shortcuts still work", async () => {
  const page = await app.open((await app.member()).member, `<form action="/elsewhere">${CHAT}</form>`);
  await page.evaluate(() => addEventListener('keydown', (event) => event.key === '/' && event.preventDefault()));
  await field(page).pressSequentially('and/or\n');
  assert.equal((await emitted(page, 'sent')).payload.text, 'and/or');

  await page.evaluate(() => document.addEventListener('keydown', (event) => {
    if (!event.ctrlKey || /^(Control|Shift)$/.test(event.key) || event.target.matches('input, textarea')) return;
    event.preventDefault();
    (globalThis.taken ??= []).push(event.code);
  }));
  await field(page).pressSequentially('Hello');
  for (const key of ['Control+a', 'Delete']) await page.keyboard.press(key);
  await hasValue(field(page), '');
  await page.keyboard.press('Control+z');
  await hasValue(field(page), 'Hello');
  for (const key of ['Control+Shift+Z', 'Control+ArrowLeft', 'Control+k']) await page.keyboard.press(key);
  await field(page).dispatchEvent('keydown', { key: 'я', code: 'KeyZ', ctrlKey: true });
  assert.deepEqual(await page.evaluate('taken'), ['KeyK']);

  await page.evaluate(() => {
    for (const type of ['dragenter', 'dragover', 'drop']) {
      document.addEventListener(type, (event) => {
        event.preventDefault();
        (globalThis.seen ??= new Set()).add(`${type} ${event.target.localName}`);
      });
    }
  });
  await button(page, 'Attach files').waitFor();
  for (const target of [entry(page, 'Launch'), page.getByRole('log'), page.locator('h1')]) {
    await drop(target, `${ROOT}docs/images/ui-room.png`);
  }
  await button(page, 'Remove ui-room.png').waitFor();
  assert.deepEqual(await page.evaluate('[...seen]'), ['dragenter h1', 'dragover h1', 'drop h1']);
});

// elements-sign-in.test.mjs has the rest of what happens after a navigation.
for (const [library, attribute] of [['turbo', 'data-turbo-permanent'], ['htmx', 'hx-preserve'], ['htmx4', 'hx-preserve']]) {
  test(`an element that ${library} keeps during a navigation notices that the session has ended`, async () => {
    const head = `<script type="module" src="/${library}.js"></script>`;
    const body = (step, next) => `<a hx-boost="true" href="${next}">Step ${step}</a>${CHAT.replace('>', ` id="chat" ${attribute}>`)}`;
    const second = [3, 2].reduce((next, step) => app.add(body(step, next), { head }), '/');
    // Older browsers only have the libraries' events.
    const prepare = (page) => page.addInitScript(() => { globalThis.navigation = undefined; });
    const page = await app.open((await app.member()).member, body(1, second), { head, prepare });
    await joined(page);
    const dialed = page.sockets.length;
    await page.locator('textarea').fill('Half a thought');
    await page.getByText('Step 1').click();
    await page.getByText('Step 2').waitFor();
    await hasValue(page.locator('textarea'), 'Half a thought');
    await page.context().clearCookies();
    await page.getByText('Step 2').click();
    await signedOut(page);
    assert.equal(page.sockets.length, dialed);
  });
}
