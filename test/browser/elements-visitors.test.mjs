// What the elements show in their slot for visitors who are not signed in.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { until } from './lib/browser.mjs';
import { connections, emitted, useApp } from './lib/elements-site.mjs';
import { PHONE, ROOT } from './lib/ui-site.mjs';
import { audit, button, field, gone, say } from './lib/ui-steps.mjs';

const app = useApp();

test("the manual's popup for visitors creates a guest when it is opened, also after failures, and stays open", async () => {
  const { member, channel } = await app.member();
  const [, snippet] = /for visitors\n.*?```html\n(.*?)```/s.exec(readFileSync(`${ROOT}docs/elements.md`, 'utf8'));
  const body = snippet.replace('https://chat.example.com', app.site.cluster.origin).replace('"/guest">', '"/token">');
  const held = [];
  const page = await app.open('', body, { head: ' ', prepare: (one) => one.route('**/guest', (route) => held.push(route)) });
  await button(page, 'Open the chat').waitFor();
  assert.deepEqual([held.length, await page.getByText('One moment').isVisible()], [0, false]);
  await button(page, 'Open the chat').click();
  const next = async () => {
    await page.getByText('One moment').waitFor();
    return until(() => held.shift(), Boolean, 'a request');
  };
  for (const fail of [(route) => route.abort(), (route) => route.fulfill({ status: 429, json: {} })]) {
    await fail(await next());
    await button(page, 'That failed. Try again').click();
  }
  page.problems = page.problems.filter((text) => !/ERR_FAILED|429/.test(text));
  const route = await next();
  await app.site.signIn(page, member);
  await route.fulfill({ json: { channel } });
  await field(page).and(page.locator(':focus')).waitFor();
  await gone(page.getByText('One moment'));
  await say(page, 'Do you ship to Oslo?');
  assert.equal((await emitted(page, 'sent')).channel, channel);
});

test("a visitor only has a popup's button while its slot is filled, and can use a form there", async () => {
  const chat = '<starling-chat token-url="/token"><a slot="signed-out">Log in</a></starling-chat>';
  const page = await app.open('', `${chat}<starling-popup></starling-popup>`, { browser: PHONE, head: ' ' });
  await page.getByText('Log in').waitFor();
  assert.equal(await button(page, 'Open the chat').count(), 0);
  await page.locator('starling-popup').evaluate((popup) => {
    popup.innerHTML = '<form slot="signed-out"><label>Name <input></label> <button>Ask us</button></form>';
  });
  await button(page, 'Open the chat').tap();
  await field(page, 'Name').press('Escape');
  await gone(field(page, 'Name'));
  await button(page, 'Open the chat').tap();
  await field(page, 'Name').fill('Cleo');
  await audit(page, 'element-popup-visitor');
  await app.site.signIn(page, (await app.member()).member);
  await app.call(page, 'signIn');
  await page.getByRole('dialog').getByRole('button', { name: /Launch/ }).waitFor();
  assert.equal(await page.evaluate('document.activeElement.localName'), 'starling-popup');
  await gone(page.getByText('Log in'));

  // A redirect to the sign-in page of another origin signs the member out.
  const headers = { location: app.site.origin.replace('127.0.0.1', 'localhost') };
  await page.route('**/token', (route) => route.fulfill({ status: 302, headers }));
  await page.evaluate('history.pushState(null, "", "/next")');
  await Promise.all([page.getByText('Log in').waitFor(), connections(page, 0)]);
  page.problems = page.problems.filter((text) => !/same-origin|Unsafe attempt/.test(text));
});
