// The JavaScript client's uploads in Chromium, where they use XMLHttpRequest and need CORS.

import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { after, before, describe, test } from 'node:test';
import { Gateways, sign, withTokens } from '../../client/js/test/lib/gateways.mjs';
import { skip, startPostgres } from '../../client/js/test/lib/postgres.mjs';
import { launch, newPage } from './lib/browser.mjs';
import { startSite } from './lib/client-site.mjs';

/* global it -- what `open` gives the page */

describe('uploads in Chromium', { skip }, () => {
  let postgres, site, gateways, browser;
  before(async () => {
    [postgres, site] = [await startPostgres(), await startSite()];
    gateways = await Gateways.start(1, [
      '--set', `auth.allowedOrigins=["${site.origin}"]`, '--set', 'storage.postgres.urlSecretRef={name: db, key: url}',
      '--set', 'history.rules=[{channels: ["*"], keep: 24h, files: true}]',
    ], (dir) => {
      mkdirSync(`${dir}/db`);
      writeFileSync(`${dir}/db/url`, postgres.url);
      return withTokens(dir);
    });
    browser = await launch();
  });
  after(async () => {
    await browser?.close();
    await gateways?.stop();
    await postgres?.stop();
    site?.stop();
  });

  /** Opens a page that uploads 1 MB a second, and has a file of 1 MB. */
  async function open(t) {
    const page = await newPage(browser);
    t.after(() => page.context().close());
    await page.goto(site.origin);
    const devtools = await page.context().newCDPSession(page);
    await devtools.send('Network.enable');
    await devtools.send('Network.emulateNetworkConditions', { offline: false, latency: 0, downloadThroughput: -1, uploadThroughput: 1e6 });
    await page.evaluate(async ([url, token]) => {
      const { Starling } = await import('@starling/client');
      const room = new Starling(url, { token }).channel('room');
      globalThis.it = { ...await import('@starling/client/files'), room, file: new File(['a'.repeat(1e6)], 'a.txt') };
    }, [gateways.url, sign('ann', 600)]);
    return page;
  }

  test('report their progress, and are repeated after a network error', async (t) => {
    const page = await open(t);
    await page.route('**/v1/files/**', (route) => route.abort(), { times: 1 });
    const { name, progress, isEqual } = await page.evaluate(async () => {
      const fractions = [];
      const file = await it.uploadFile(it.room, it.file, { name: 'b.txt', onProgress: (fraction) => fractions.push(fraction) });
      const response = await fetch((await it.fileAddress(it.room, file)).url);
      return { ...file, progress: fractions, isEqual: await response.text() === await it.file.text() };
    });
    assert.deepEqual([name, isEqual, progress.slice(0, 2), progress.at(-1)], ['b.txt', true, [0, 0], 1]);
    assert.ok(progress.some((fraction) => fraction > 0 && fraction < 1), `${progress}`);
  });

  test('end when their signal aborts', async (t) => {
    const page = await open(t);
    const failed = page.waitForEvent('requestfailed', (request) => request.method() === 'PUT');
    const error = await page.evaluate(() => {
      const controller = new AbortController();
      const onProgress = (fraction) => fraction > 0 && controller.abort();
      return it.uploadFile(it.room, it.file, { onProgress, signal: controller.signal }).catch(({ name }) => name);
    });
    assert.deepEqual([error, (await failed).failure().errorText], ['AbortError', 'net::ERR_ABORTED']);
  });
});
