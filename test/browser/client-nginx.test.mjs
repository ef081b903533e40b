// The client behind nginx: with the configuration of docs/nginx.md, as printed there, and without its settings.

import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { Gateways, KEY, sign, withTokens } from '../../client/js/test/lib/gateways.mjs';
import { startPostgres } from '../../client/js/test/lib/postgres.mjs';
import { launch, newPage } from './lib/browser.mjs';
import { startSite } from './lib/client-site.mjs';
import { startNginx, withoutNginx } from './lib/nginx.mjs';

const manual = readFileSync(new URL('../../docs/nginx.md', import.meta.url), 'utf8');
const [plain, hiding, underPath] = [...manual.matchAll(/^```nginx\n(.*?)^```/gms)].map(([, text]) => text);
const LOCATION = /location \/ \{.*?\}/s;

/** Returns a token that has the largest size that gateways accept, or nearly. */
function longestToken() {
  for (let n = 6_200; ; n--) {
    const token = sign('ann', 600, { pad: 'x'.repeat(n) });
    if (token.length <= 8_192) return token;
  }
}

describe('behind nginx', { skip: withoutNginx }, () => {
  let site, postgres, gateways, browser;
  before(async () => {
    site = await startSite();
    postgres = await startPostgres();
    gateways = await Gateways.start(1, [
      '--set', 'storage.postgres.urlSecretRef={name: api, key: database}',
      '--set', 'history.rules=[{channels: ["files"], keep: 1d, files: true}]',
    ], (secrets) => {
      const flags = withTokens(secrets);
      writeFileSync(join(secrets, 'api', 'database'), postgres.url);
      return flags;
    });
    browser = await launch();
  });
  after(async () => {
    await browser?.close();
    site?.stop();
    await gateways?.stop();
    await postgres?.stop();
  });

  /** Starts nginx, which also serves the site, and opens a page there. */
  async function open(t, configuration) {
    const withSite = configuration.replace(/listen 443.*/, `$&
      location ~ ^/(page|dist/) { proxy_buffering off; proxy_pass ${site.origin}; }`);
    let page;
    t.after(() => page?.context().close()); // before nginx ends
    const baseURL = await startNginx(t, withSite, `127.0.0.1:${gateways.list[0].client}`);
    page = await newPage(browser, { ignoreHTTPSErrors: true, baseURL });
    await page.goto('/page');
    return page;
  }

  for (const [name, configuration, path] of [
    ['at the top', plain, ''], ['under a path', plain.replace(LOCATION, () => underPath), '/realtime'],
  ]) {
    test(`${name}, WebSocket, seven streams and the HTTP API work, with a long token and a "/" in a name`, async (t) => {
      const page = await open(t, configuration);
      await page.evaluate(async ([url, token]) => {
        const { Starling } = await import('@starling/client');
        const { sse } = await import('@starling/client/sse');
        const clients = [new Starling(url, { token, WebSocket })];
        delete globalThis.WebSocket;
        globalThis.got = [];
        while (clients.length < 8) clients.push(new Starling(url, { token, fallback: sse() }));
        globalThis.rooms = clients.map((client) => client.channel('team/1'));
        for (const room of globalThis.rooms) {
          room.on('m', (payload) => globalThis.got.push(payload));
          void room.join();
        }
      }, [`${path}/ws`, longestToken()]);
      await page.waitForFunction(() => globalThis.rooms.every(({ state }) => state === 'joined'));
      const response = await page.request.post(`${path}/v1/channels/team%2F1/publish`, {
        headers: { Authorization: `Bearer ${KEY}` }, data: { type: 'm', payload: 'hello' },
      });
      assert.ok(response.ok(), await response.text());
      await page.waitForFunction(() => globalThis.got.length === 8);
      assert.deepEqual(page.problems, []);
    });
  }

  for (const [name, configuration, path] of [
    ['at the top', plain.replace('location / {', (start) => start + hiding), ''],
    ['under a path', plain.replace(LOCATION, () => underPath.replace('{', () => `{${hiding.replace('^/', '^/realtime/')}`)), '/realtime'],
  ]) {
    test(`${name}, a file of 25 MB is streamed up and down, and the elements load, although the HTTP API is hidden`, async (t) => {
      const page = await open(t, configuration);
      const result = await page.evaluate(async ([url, token]) => {
        const { Starling } = await import('@starling/client');
        const { fileAddress, uploadFile } = await import('@starling/client/files');
        const room = new Starling(url, { token }).channel('files');
        await room.join();
        const pattern = new Uint8Array(25_000).map((_, i) => i % 251);
        const bytes = await new Blob(Array(1_000).fill(pattern)).bytes();
        const digestOf = async (data) => new Uint8Array(await crypto.subtle.digest('SHA-256', data)).join();
        const address = await fileAddress(room, await uploadFile(room, new Blob([bytes]), { name: 'large' }));
        const loaded = new Uint8Array(await (await fetch(address.url)).arrayBuffer());
        const part = await fetch(address.url, { headers: { Range: 'bytes=-5' }, cache: 'no-store' });
        return [loaded.length, await digestOf(loaded) === await digestOf(bytes), part.status];
      }, [`${path}/ws`, sign('ann', 600)]);
      assert.deepEqual([result, page.problems], [[25_000_000, true, 206], []]);
      const status = async (route) => (await page.request.get(path + route, { headers: { Authorization: `Bearer ${KEY}` } })).status();
      assert.deepEqual([await status('/v1/channels'), await status('/v1/events') === 404], [404, false]);
      assert.deepEqual([await status('/starling-ui.js'), await status('/starling-ui/chat.js?retry=1')], [200, 200]);
    });
  }

  for (const setting of ['proxy_set_header Upgrade', 'large_client_header_buffers']) {
    test(`without ${setting}, the client says what to check, and keeps trying`, async (t) => {
      const page = await open(t, plain.replace(new RegExp(`${setting} .*`), ''));
      const errors = await page.evaluate(async (token) => {
        const { Starling } = await import('@starling/client');
        const client = new Starling('/ws', { token, backoff: { firstMs: 1, maxMs: 1 } });
        const reported = [];
        let attempts = 0;
        client.on('error', ({ code, message }) => reported.push(`${code}: ${message}`));
        await new Promise((resolve) => {
          client.on('status', ({ phase }) => (phase === 'online' || (phase === 'connecting' && ++attempts === 5)) && resolve());
          client.connect();
        });
        return reported;
      }, longestToken());
      assert.equal(errors.length, 1);
      assert.match(errors[0], /^unreachable: .*WebSocket upgrades and long tokens/);
    });
  }
});
