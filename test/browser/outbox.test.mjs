// The page of examples/outbox. Its Go test covers the way from the database to the gateway.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { test } from 'node:test';
import { launch, newPage, until } from './lib/browser.mjs';
import { Cluster } from './lib/cluster.mjs';
import { ODD } from './lib/people.mjs';

test('outbox: the page shows orders, and no payload breaks it', async (t) => {
  const html = readFileSync(new URL('../../examples/outbox/page.html', import.meta.url), 'utf8');
  let cluster;
  const server = createServer((_, response) => {
    response.setHeader('Content-Type', 'text/html').end(html.replace('http://localhost:8080', cluster.origin));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  const origin = `http://127.0.0.1:${server.address().port}`;
  cluster = await Cluster.start(['--replicas', '1', '--allowed-origins', origin]);
  t.after(() => cluster.stop());
  const browser = await launch();
  t.after(() => browser.close());

  const [page, eve] = [await newPage(browser), await newPage(browser)];
  await page.goto(origin);
  await eve.goto(cluster.origin);
  await eve.evaluate(async () => {
    const { Starling } = await import('/demo/starling.js');
    window.orders = new Starling('/ws', { member: 'eve' }).channel('orders');
    await window.orders.join();
  });
  const publish = (type, payloads) => eve.evaluate(async ([name, list]) => {
    for (const payload of list) await window.orders.publish(name, payload);
  }, [type, payloads]);
  const rows = () => page.locator('tr').allTextContents();
  const insert = () => publish('insert', [{ id: 1, state: 'new' }]).then(rows);
  await until(insert, ({ length }) => length > 0, 'the first order'); // the page may not have subscribed yet

  const objects = ODD.map((odd) => odd?.text).filter((text) => typeof text === 'object');
  await publish('update', [...ODD, ...objects.flatMap((odd) => [{ id: odd, state: 'new' }, { id: 2, state: odd }])]);
  await publish('update', [{ id: 3, state: '<b>paid</b>' }]);
  await publish('delete', [{ id: 1, state: 'new' }]);
  await until(rows, ([first]) => first === 'Order 1: deleted', 'the deletion');
  assert.deepEqual(await rows(), ['Order 1: deleted', 'Order 3: <b>paid</b>']);
  assert.deepEqual(page.problems, []);
});
