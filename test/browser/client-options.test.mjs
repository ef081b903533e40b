// Every option of the JavaScript client runs once in Chromium, with a real gateway. Node accepts things that
// browsers refuse, such as calling `fetch` as a method.

import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { get } from 'node:http';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { Gateways, KEY, sign, withKey, withTokens } from '../../client/js/test/lib/gateways.mjs';
import { skip, startPostgres } from '../../client/js/test/lib/postgres.mjs';
import { launch, newPage, PATIENCE_MS, until } from './lib/browser.mjs';
import { startSite } from './lib/client-site.mjs';

/* global it -- what `prepare` gives the page */

/** By option: a function that runs in a page, and what it must return. */
const CASES = {
  'Options.member': [async () => (await it.online(it.client({ member: 'zoë' }, it.anonymous))).memberId, 'zoë'],
  'Options.token': [async () => (await it.online(it.client({ token: await it.token('ben') }))).memberId, 'ben'],
  'Options.getToken': [async () => {
    const getToken = ({ reason, signal }) => fetch(`/token?member=${reason}`, { signal }).then((res) => res.text());
    return (await it.online(it.client({ getToken }))).memberId;
  }, 'connect'],
  'Options.storage': [async () => {
    const items = new Map();
    const storage = {
      getItem: async (key) => items.get(key) ?? null,
      setItem: async (key, value) => void items.set(key, value),
      removeItem: async (key) => void items.delete(key),
    };
    const offline = it.as('ann', { member: 'ann', storage }, '/ws');
    offline.on('error', () => {});
    new it.MessageList(offline.channel(it.name), { ordered: true }).send('m', 'waiting');
    await it.until(() => [...items.values()].join().includes('waiting'));
    return Object.values(localStorage).filter((text) => text.includes('waiting')).length;
  }, 0],
  'Options.WebSocket': [async () => {
    const Given = WebSocket;
    delete globalThis.WebSocket;
    return (await it.online(it.as('ann', { WebSocket: Given }))).phase;
  }, 'online'],
  'Options.fallback': [() => it.receive(it.sse()), { payload: 'hello', errors: [] }],
  'sse.fetch': [async () => {
    const broken = it.as('ann', { fallback: it.sse({ fetch: () => Promise.reject(new Error('no stream')) }), ...it.fast }, '/ws');
    const failed = it.next(broken, 'error');
    broken.connect();
    return [await it.receive(it.sse({ fetch })), /no stream/.test((await failed).message)];
  }, [{ payload: 'hello', errors: [] }, true]],
  'Options.backoff Options.backoff.firstMs Options.backoff.maxMs Options.random': [
    () => it.waits({ backoff: { firstMs: 40, maxMs: 100 }, random: () => 0.5 }), [20, 40, 50]],
  'Options.maxQueued Options.publishTimeoutMs PublishOptions.timeoutMs': [async () => {
    const room = it.as('ann', { maxQueued: 2, publishTimeoutMs: 20 }, '/ws').channel(it.name);
    room.client.on('error', () => {});
    void room.join();
    const failures = [{}, { timeoutMs: 30 }, {}].map((options) => room.publish('m', 1, options).catch(({ message }) => message));
    return Promise.all(failures);
  }, ['not accepted within 20 ms', 'not accepted within 30 ms', '2 publishes are queued (maxQueued)']],

  'JoinOptions.presence JoinOptions.data': [async () => {
    const ann = await it.joined('ann', { data: { mood: 'fine' } });
    const ben = await it.joined('ben', { presence: 'count' });
    const cleo = await it.joined('cleo');
    await it.until(() => ben.presence.size === 3 && ann.presence.size === 3);
    return [ben.presence.members, cleo.presence.data.get('ann')];
  }, [[], { mood: 'fine' }]],
  'JoinOptions.history JoinOptions.after': [async () => {
    await it.say(1);
    const { offset } = await it.api('GET', 'history');
    await it.say(2, 3);
    return Promise.all([{ history: 1 }, { after: offset }].map(async (options) => {
      const room = it.as('ben').channel(it.name);
      const got = it.record(room);
      void room.join(options);
      await it.until(() => got.includes(3));
      return got;
    }));
  }, [[3], [2, 3]]],
  'PublishOptions.except PublishOptions.key': [async () => {
    const room = await it.joined('ann');
    const got = it.record(room);
    for (const payload of ['first', 'repeated']) await room.publish('m', payload, { except: 'none', key: 'k' });
    await room.publish('m', 'last', { except: 'none' });
    await it.until(() => got.includes('last'));
    return got;
  }, ['first', 'last']],
  'PublishOptions.store PublishOptions.latest': [async () => {
    const ben = await it.joined('ben');
    const got = it.record(ben);
    const ann = it.as('ann').channel(it.name);
    void ann.join();
    for (const payload of [1, 2]) void ann.publish('cursor', payload, { store: false, latest: 'cursor' });
    await it.until(() => got.includes(2));
    return [got, (await ben.history()).messages];
  }, [[2], []]],
  'HistoryOptions.limit HistoryOptions.before HistoryOptions.afterMid HistoryOptions.around': [async () => {
    const mids = await it.say(1, 2, 3, 4, 5);
    const room = await it.joined('ann');
    const queries = [{ limit: 1 }, { before: mids[1] }, { afterMid: mids[3] }, { around: mids[2], limit: 3 }];
    return Promise.all(queries.map(async (query) => it.payloads((await room.history(query)).messages)));
  }, [[5], [1], [5], [2, 3, 4]]],
  'PublishOptions.about HistoryOptions.about HistoryOptions.related HistoryOptions.deleted': [async () => {
    const room = await it.joined('ann');
    const { mid } = await room.publish('m', 'question');
    await room.publish('m', 'answer', { about: mid });
    await room.delete((await room.publish('m', 'typo')).mid);
    const load = async (query) => (await room.history(query)).messages;
    const pages = [await load({ about: mid }), (await load({ related: 1 }))[0].related, await load({ deleted: true })];
    return pages.map(it.payloads);
  }, [['answer'], ['answer'], ['question', 'answer', null]]],

  'ListOptions.limit ListOptions.around': [async () => {
    const mids = await it.say(1, 2, 3, 4, 5);
    return [it.payloads(await it.list({ limit: 2 })), it.payloads(await it.list({ limit: 3, around: mids[1] }))];
  }, [[4, 5], [1, 2, 3]]],
  'ListOptions.types ListOptions.about ListOptions.related ListOptions.thread': [async () => {
    const room = await it.joined('ann');
    const { mid } = await room.publish('m', 'question');
    await room.publish('m', 'answer', { about: mid });
    await room.publish('like', { of: mid });
    const [first, ...rest] = await it.list({ types: ['m'], about: { like: 'of' } });
    const [{ counts }] = await it.list({ related: 0 });
    return [first.related.map(({ type }) => type), rest, counts, it.payloads(await it.list({ thread: mid }))];
  }, [['m', 'like'], [], { m: 1 }, ['answer']]],

  'ListOptions.ordered SendOptions.prepare SendOptions.about': [async () => {
    const list = await it.loaded(new it.MessageList(await it.joined('ann'), { ordered: true }));
    list.send('m', 0, { prepare: async () => 1 });
    list.send('m', 2);
    await it.until(() => list.items.filter(({ status }) => status === 'sent').length === 2);
    list.send('m', 3, { about: list.items[0].mid });
    await it.until(() => list.items[0].related[0]?.status === 'sent');
    const items = await it.list();
    return [it.payloads(items), it.payloads(items[0].related)];
  }, [[1, 2], [3]]],

  'PageOptions.limit PageOptions.cursor MembershipsOptions.limit': [async () => {
    for (const member of ['ann', 'ben']) await it.api('PUT', `memberships/${member}`);
    const room = await it.joined('ann');
    const { memberships } = await room.memberships({ cursor: (await room.memberships({ limit: 1 })).next });
    const { entries } = await it.loaded(new it.Memberships(room, { limit: 1 }));
    return [memberships, entries].map((page) => page.map(({ member }) => member));
  }, [['ben'], ['ann']]],
  'InboxOptions.channels InboxListOptions.limit InboxListOptions.whileHidden': [async () => {
    for (const channel of [it.name, `${it.name}b`]) await it.api('PUT', `memberships/${it.name}`, undefined, channel);
    Object.defineProperties(document, { hidden: { value: true }, visibilityState: { value: 'hidden' } });
    const client = it.as(it.name);
    const paused = new it.Inbox(client);
    const { entries, more } = await it.loaded(new it.Inbox(client, { limit: 1, whileHidden: true }));
    const { channels } = await client.inbox({ channels: [it.name] });
    return [entries.length, more, paused.loading, channels.map(({ channel }) => channel === it.name)];
  }, [1, true, true, [true]]],
  'InboxOptions.hidden InboxOptions.total': [async () => {
    await it.api('PUT', `memberships/${it.name}`);
    await it.say(1, 2);
    const client = it.as(it.name);
    const inbox = new it.Inbox(client);
    await it.until(() => inbox.entries[0]?.unread === 2);
    const { unread } = await client.inbox({ total: true });
    await inbox.hide(it.name);
    const pages = [await client.inbox(), await client.inbox({ hidden: true })];
    return [unread, ...pages.map(({ channels }) => channels.length)];
  }, [2, 0, 1]],
  'SearchOptions.channel': [async () => {
    for (const channel of [it.name, `${it.name}b`]) {
      await it.api('PUT', `memberships/${it.name}`, undefined, channel);
      await it.api('POST', 'publish', { type: 'm', payload: { text: 'Two invoices' } }, channel);
    }
    const client = it.as(it.name);
    while ((await client.search('invoice')).messages.length < 2) await new Promise((resume) => setTimeout(resume, 200));
    return (await client.search('invoice', { channel: it.name })).messages.map(({ channel }) => channel === it.name);
  }, [true]],
  'ReportListOptions.channel ReportListOptions.limit': [async () => {
    const { report, Reports } = await import('@starling/client/reports');
    for (const channel of [`${it.name}b`, it.name, it.name]) {
      const { mid } = await it.api('POST', 'publish', { type: 'm', payload: 1 }, channel);
      await report(it.as('ann').channel(channel), mid, 'Spam');
    }
    const { entries, more } = await it.loaded(new Reports(it.as('mo'), { channel: it.name, limit: 1 }));
    return [entries.map(({ message }) => message.channel === it.name), more];
  }, [[true], true]],
  'TapOptions.channel TapOptions.passOn': [async () => {
    const { onTap } = await import('@starling/client/push');
    const scope = `${location.origin}/starling-push/`;
    const tap = { member: 'ann', channel: it.name, mid: 'm1', at: Date.now() };
    await (await caches.open(scope)).put(`${scope}tap`, Response.json(tap));
    const [client, got] = [it.as('ann'), []];
    await it.online(client);
    onTap(client, () => got.push('other room'), { channel: 'other' });
    onTap(client, () => got.push('popup'), { passOn: true });
    await it.until(() => got.length > 0);
    onTap(client, ({ mid }) => got.push(mid), { channel: it.name });
    await it.until(() => got.includes('m1'));
    return [...new Set(got)];
  }, ['popup', 'm1']],

  'ChannelOptions.presence ChannelOptions.on ChannelOptions.history': [async () => {
    const vue = await import('vue');
    const { StarlingPlugin, useChannel } = await import('@starling/client/vue');
    await it.say(1, 2);
    const got = [];
    let used;
    const setup = () => {
      used = useChannel(it.name, { presence: 'none', history: 1, on: { m: (payload) => got.push(payload) } });
      return () => null;
    };
    vue.createApp({ setup }).use(StarlingPlugin, it.as('ann')).mount(document.body);
    await it.until(() => used.messages.value.length > 0);
    const earlier = it.payloads(used.messages.value);
    await it.say(3);
    await it.until(() => got.length > 0);
    return [earlier, got, used.channel.value.presence.size];
  }, [[2], [3], 0]],
};

/** Returns the public fields of the option types that pages use. Those of the AI chat are the AI SDK's. */
function declaredOptions() {
  const folder = new URL('../../client/js/src/', import.meta.url);
  const source = readdirSync(folder, { recursive: true }).filter((name) => /^(?!(ai|backend)\b).*\.ts$/.test(name))
    .map((name) => readFileSync(new URL(name, folder), 'utf8')).join('\n')
    .replace(/@internal \*\/\n.*/g, '*/').replace(/\/\*.*?\*\//gs, '');
  const types = [...source.matchAll(/^export interface (\w*Options)\b.*?\{\n(.*?)^\}/gms)].flatMap(([, type, body]) => {
    let parent;
    return [...body.matchAll(/^( +)(?:readonly )?(\w+)\??[:(]/gm)].map(([, indent, field]) => (
      indent.length === 2 ? (parent = `${type}.${field}`) : `${parent}.${field}`));
  });
  // These two have no named type.
  const fieldsOf = (name, pattern) => pattern.exec(source)[1].match(/\w+(?=\?:)/g).map((field) => `${name}.${field}`);
  return [
    ...types, ...fieldsOf('sse', /function sse\(options: (.*?) = /s),
    ...fieldsOf('MembershipsOptions', /class Memberships\b.*?constructor\(.*?\}: (.*?) = /s),
  ];
}

test('every option has a case', () => {
  assert.deepEqual(Object.keys(CASES).flatMap((names) => names.split(' ')).sort(), declaredOptions().sort());
});

/** Runs in the page, and gives it the helpers of the cases. name is a channel that only this case uses. */
async function prepare({ url, anonymous, name, patienceMs }) {
  const entries = ['', '/messages', '/inbox', '/memberships', '/sse'].map((entry) => import(`@starling/client${entry}`));
  const it = Object.assign({ anonymous, name, fast: { backoff: { firstMs: 1, maxMs: 200 } } }, ...await Promise.all(entries));
  globalThis.it = Object.assign(it, {
    token: (member) => fetch(`/token?member=${member}`).then((response) => response.text()),
    client: (options, to = url) => new it.Starling(to, options),
    as: (member, options, to) => it.client({ getToken: () => it.token(member), ...options }, to),
    next: (emitter, type) => new Promise((resolve) => emitter.on(type, resolve)),
    payloads: (events) => events.map(({ payload }) => payload),
    async until(is) {
      for (const end = performance.now() + patienceMs; !is(); await new Promise((resume) => setTimeout(resume, 10))) {
        if (performance.now() > end) throw new Error(`timed out: ${is}`);
      }
    },
    async online(client) {
      client.connect();
      await it.until(() => client.status.phase === 'online');
      return client.status;
    },
    async joined(member, options) {
      const room = it.as(member).channel(name);
      await room.join(options);
      return room;
    },
    record(room) {
      const got = [];
      room.on('*', (payload) => got.push(payload));
      return got;
    },
    api: (method, path, body, channel = name) => globalThis.api(method, `channels/${channel}/${path}`, body),
    async say(...payloads) {
      const mids = [];
      for (const payload of payloads) mids.push((await it.api('POST', 'publish', { type: 'm', payload })).mid);
      return mids;
    },
    async loaded(live) {
      await it.until(() => !live.loading);
      return live;
    },
    list: async (options) => (await it.loaded(new it.MessageList(await it.joined('ann'), options))).items,
    /** Receives a message through the site, which refuses WebSocket. */
    async receive(fallback) {
      const room = it.as('ann', { fallback, ...it.fast }, '/ws').channel(name);
      const [got, errors] = [it.record(room), []];
      room.client.on('error', ({ message }) => errors.push(message));
      void room.join();
      await it.until(() => room.state === 'joined');
      await it.say('hello');
      await it.until(() => got.length > 0);
      return { payload: got[0], errors };
    },
    /** Returns the first waits of a client that can't connect. */
    async waits(options) {
      const client = it.client({ member: 'ann', ...options }, '/ws');
      const waits = [];
      let last = 0;
      client.on('error', () => {});
      client.on('status', ({ retryAt }) => {
        if (retryAt && !last) waits.push(retryAt);
        last = retryAt;
      });
      Date.now = () => 0; // so that retryAt is the wait
      client.connect();
      await it.until(() => waits.length >= 3);
      return waits.slice(0, 3);
    },
  });
}

describe('in Chromium', { skip }, () => {
  let postgres, site, gateways, anonymous, browser, page;
  let count = 0;
  const host = () => `http://127.0.0.1:${gateways.list[0].client}`;

  async function api(method, path, body) {
    const headers = { Authorization: `Bearer ${KEY}`, 'Content-Type': 'application/json' };
    const response = await fetch(`${host()}/v1/${path}`, { method, headers, body: JSON.stringify(body) });
    assert.ok(response.ok, await response.clone().text());
    return response.json();
  }

  before(async () => {
    postgres = await startPostgres();
    site = await startSite({
      '/token': ({ url }, response) => response.end(sign(new URL(url, site.origin).searchParams.get('member'), 600)),
      '/v1/events': ({ url, headers }, response) => {
        const request = get(host() + url, { headers }, (from) => from.pipe(response.writeHead(from.statusCode, from.headers)));
        request.on('error', () => response.destroy());
        response.on('close', () => request.destroy());
      },
    });
    const origins = ['--set', `auth.allowedOrigins=["${site.origin}"]`];
    gateways = await Gateways.start(1, [
      ...origins, '--set', 'storage.postgres.urlSecretRef={name: db, key: url}',
      '--set', 'history.rules=[{channels: ["*"], keep: 24h, search: true, reports: true}]',
      '--set', `auth.rules=[{channels: ["*"], allow: [delete], to: {type: Claim, claim: sub, values: [mo]}},
        {channels: ["*"], allow: [join, publish, presence, typing, history], to: {type: Claim, claim: everywhere, values: ["true"]}}]`,
    ], (dir) => {
      mkdirSync(join(dir, 'db'));
      writeFileSync(join(dir, 'db', 'url'), postgres.url);
      return withTokens(dir);
    });
    anonymous = await Gateways.start(1, origins, withKey);
    await until(() => api('PUT', 'channels/start/memberships/nobody').catch(() => false), Boolean, 'the database');
    browser = await launch();
    page = await newPage(browser);
    await page.exposeFunction('api', api);
  });
  after(async () => {
    await browser?.close();
    site?.stop();
    for (const each of [anonymous, gateways, postgres]) await each?.stop();
  });

  for (const [options, [run, expected]] of Object.entries(CASES)) {
    test(options, { timeout: 4 * PATIENCE_MS }, async () => {
      await page.goto(site.origin);
      await page.evaluate(() => [localStorage, sessionStorage].forEach((storage) => storage.clear()));
      const name = `case${++count}`;
      await page.evaluate(prepare, { url: gateways.url, anonymous: anonymous.url, name, patienceMs: PATIENCE_MS });
      assert.deepEqual(await page.evaluate(run), expected);
      assert.deepEqual(page.problems.splice(0), []);
    });
  }
});
