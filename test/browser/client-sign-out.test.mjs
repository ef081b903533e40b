// The sign-out of the manual, as printed there, with a real gateway.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, before, test } from 'node:test';
import { Gateways, KEY, sign, withTokens } from '../../client/js/test/lib/gateways.mjs';
import { launch, newPage, until } from './lib/browser.mjs';
import { startSite } from './lib/client-site.mjs';

const guide = readFileSync(new URL('../../docs/javascript/sign-in.md', import.meta.url), 'utf8');
const [, printed] = /^## Sign out$.*?^```js\n(.*?)^```/ms.exec(guide);
let site, gateways, browser;

before(async () => {
  site = await startSite({
    '/token': ({ headers }, response) => {
      const member = /member=(\w+)/.exec(headers.cookie)?.[1];
      response.writeHead(member ? 200 : 401).end(member && sign(member, 600));
    },
    '/session': (_, response) => response.setHeader('Set-Cookie', 'member=; Max-Age=0').end(),
    '/app.js': (_, response) => response.setHeader('Content-Type', 'text/javascript').end(`
      import { Starling } from "@starling/client";
      const getToken = () => fetch("/token").then((res) => res.text());
      export const starling = new Starling("${gateways.url}", { getToken });
      ${printed}`),
  });
  gateways = await Gateways.start(1, ['--set', `auth.allowedOrigins=["${site.origin}"]`], withTokens);
  browser = await launch();
});
after(async () => {
  await browser?.close();
  site?.stop();
  await gateways?.stop();
});

const api = (method, path) => fetch(`http://127.0.0.1:${gateways.list[0].client}/v1/members/${path}`, {
  method, headers: { Authorization: `Bearer ${KEY}` },
}).then((response) => response.json());
const connections = (member, count) => (
  until(async () => (await api('GET', member)).connections.length, (n) => n === count, 'connections'));

/** Opens a browser in which a member is signed in, and has joined a room in each tab. */
async function device(t, member, count) {
  const context = (await newPage(browser)).context();
  t.after(() => context.close());
  await context.addCookies([{ name: 'member', value: member, url: site.origin }]);
  const tabs = [];
  while (tabs.length < count) {
    const tab = await context.newPage();
    await tab.goto(site.origin);
    await tab.evaluate(async () => (await import('/app.js')).starling.channel('room').join());
    tabs.push(tab);
  }
  return tabs;
}

const publishes = (tab) => tab.evaluate(async () => (await import('/app.js')).starling.channel('room').publish('m', 1));

test('a sign-out ends all tabs of the browser, and no other device', async (t) => {
  const tabs = await device(t, 'ann', 2);
  const [phone] = await device(t, 'ann', 1);
  await connections('ann', 3);
  await tabs[0].evaluate(async () => void (await import('/app.js')).signOut());
  await until(() => tabs[0].url(), (url) => url.endsWith('/sign-in'), 'the address');
  await connections('ann', 1);
  assert.ok((await publishes(phone)).mid);
});

test('renew disconnects a tab whose session has ended, and no other device', async (t) => {
  const [tab] = await device(t, 'ben', 1);
  const [phone] = await device(t, 'ben', 1);
  await tab.context().clearCookies();
  await api('POST', 'ben/renew');
  await until(() => tab.evaluate(async () => (await import('/app.js')).starling.status.phase), (phase) => phase !== 'online', 'the phase');
  assert.ok((await publishes(phone)).mid);
  await connections('ben', 1);
});
