// Files that the gateway stores. ui-writing.test.mjs tests those of an app's own `upload`.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { after, afterEach, before, test } from 'node:test';
import { crc32, deflateSync } from 'node:zlib';
import { checkMessage } from '../../client/ui/dist/check.js';
import { exif, SECRET, taggedJpeg } from '../../client/js/test/lib/pictures.mjs';
import { until } from './lib/browser.mjs';
import { ODD } from './lib/people.mjs';
import { FILES_POLICY, PHONE, ROOT, Site } from './lib/ui-site.mjs';
import { act, audit, button, drop, field, gone, joined, message, say } from './lib/ui-steps.mjs';

const CHART = readFileSync(`${ROOT}docs/images/dashboard-light.png`);
const TRANSFERS = /\/v1\/files\//;

let site;
before(async () => { site = await Site.start({ manifest: 'features.yaml', policy: FILES_POLICY }); });
after(() => site?.stop());
afterEach(async () => {
  const problems = (await site.clear()).filter((problem) => !/status of (403|503)/.test(problem));
  assert.deepEqual(problems, [], 'the browser reported problems');
});

const stored = (channel, count = 1) => until(
  async () => (await site.backend.history(channel)).messages, ({ length }) => length >= count, 'the messages');
const choose = (page, name, buffer) => page.locator('input[type=file]').setInputFiles({ name, buffer, mimeType: '' });
const upload = (channel, name, bytes) => site.backend.upload(channel, Buffer.from(bytes), { name, from: 'ben' });
const share = (channel, text, ...files) => site.say(channel, 'ben', '', { payload: { text, files } });
const widthOf = (image) => until(() => image.evaluate((node) => node.naturalWidth), Boolean, `${image} loaded`);
const viewer = (page, name) => page.getByRole('dialog', { name });
const bytesOf = async (channel, id) => Buffer.from(await site.backend.download(channel, id));

async function open(member, scene = 'bare', { show = 'open', ...options } = {}) {
  const channel = await site.room('Launch', member, 'ben');
  const page = await site[show](member, scene, { channel }, options);
  await joined(page);
  return [page, channel];
}

/** Returns a JPEG of 2400 by 1600 pixels that is to be shown upright, and says where it was taken. */
async function photoOf(page) {
  const url = await page.evaluate(() => {
    const canvas = Object.assign(document.createElement('canvas'), { width: 2400, height: 1600 });
    const context = canvas.getContext('2d');
    context.fillStyle = context.createLinearGradient(0, 0, 2400, 1600);
    ['#2f86f0', '#f0c060', '#e5488f'].forEach((color, i) => context.fillStyle.addColorStop(i / 2, color));
    context.fillRect(0, 0, 2400, 1600);
    return canvas.toDataURL('image/jpeg');
  });
  return Buffer.from(taggedJpeg(Buffer.from(url.split(',')[1], 'base64'), exif(6)));
}

/** Returns a black PNG of one bit per pixel. */
function png(width, height, { isAnimated } = {}) {
  const numbers = (...values) => Buffer.from(values.map((value) => value.toString(16).padStart(8, '0')).join(''), 'hex');
  const chunk = (type, ...data) => {
    const body = Buffer.concat([Buffer.from(type), ...data]);
    return [numbers(body.length - 4), body, numbers(crc32(body))];
  };
  return Buffer.concat([
    CHART.subarray(0, 8), ...chunk('IHDR', numbers(width, height), Buffer.from([1, 0, 0, 0, 0])),
    ...isAnimated ? [...chunk('acTL', numbers(1, 0)), ...chunk('fcTL', numbers(0, width, height, 0, 0, 0x10001), Buffer.alloc(2))] : [],
    ...chunk('IDAT', deflateSync(Buffer.alloc((1 + Math.ceil(width / 8)) * height))), ...chunk('IEND'),
  ]);
}

/** Deletes a room's uploads, as the gateway does after a day. */
const lose = (channel, name = '%') => execFileSync('psql', [
  '-qc', `DELETE FROM starling.files WHERE channel = '${channel}' AND name LIKE '${name}'`]);

/** Returns ten minutes of silence. */
function wave() {
  const bytes = Buffer.alloc(44 + 600 * 16_000);
  bytes.write('RIFF....WAVEfmt ');
  bytes.write('data', 36);
  for (const [at, value] of [[4, bytes.length - 8], [16, 16], [20, 0x10001], [24, 8000], [28, 16_000], [32, 0x100002], [40, bytes.length - 44]]) {
    bytes.writeUInt32LE(value, at);
  }
  return bytes;
}

/** Records a short video. */
async function videoOf(page) {
  return Buffer.from(await page.evaluate(async () => {
    const canvas = Object.assign(document.createElement('canvas'), { width: 320, height: 180 });
    const [context, recorder, parts] = [canvas.getContext('2d'), new MediaRecorder(canvas.captureStream(), { mimeType: 'video/webm' }), []];
    recorder.ondataavailable = ({ data }) => data.size > 100 && parts.push(data);
    recorder.start(200);
    for (let frame = 0; parts.length < 5; frame++) {
      Object.assign(context, { fillStyle: `hsl(${frame * 3} 60% 50%)` }).fillRect(0, 0, 320, 180);
      await new Promise((next) => setTimeout(next, 40));
    }
    recorder.stop();
    return [...new Uint8Array(await new Blob(parts).arrayBuffer())];
  }));
}

/** Moves a page's clock on by an hour, without running its timers. */
const sleep = (page) => page.evaluate(() => {
  const { now } = Date;
  Date.now = () => now() + 3_600_000;
});

/** Stands between a page and the files. With `isExpired`, an hour passes, and it refuses them until the page asks for an address. */
function expiring() {
  const state = { isExpired: false, refused: 0, asked: 0 };
  state.prepare = async (page) => {
    page.on('websocket', (socket) => socket.on('framesent', ({ payload }) => {
      if (!`${payload}`.includes('"type":"file"')) return;
      state.asked += 1;
      if (state.refused > 0) state.isExpired = false;
    }));
    await page.route(TRANSFERS, async (route) => {
      if (state.isExpired) {
        state.refused += 1;
        await sleep(page);
        return route.fulfill({ status: 403 });
      }
      // Short ranges keep the browser from loading all at once.
      const headers = route.request().headers();
      const start = /^bytes=(\d+)-$/.exec(headers.range)?.[1];
      if (start) headers.range = `bytes=${start}-${Number(start) + 200_000}`;
      return route.fetch({ headers }).then((response) => route.fulfill({ response })).catch(() => {});
    });
  };
  return state;
}

test('a photo arrives without its location, has its size before it loads, and opens whole', async () => {
  const [page, channel] = await open('ann', 'bare', { mode: 'development' });
  const photo = await photoOf(page);
  assert.ok(photo.includes(SECRET));
  await button(page, 'Attach files').waitFor();
  await choose(page, 'Beach.jpg', photo);
  await widthOf(page.locator('img.st-thumbnail'));
  await say(page, 'Look');
  const [sent] = await stored(channel);
  const [{ id, preview, size, ...rest }] = sent.payload.files;
  assert.deepEqual([rest, checkMessage(sent)], [{ name: 'Beach.jpg', type: 'image/jpeg', width: 1600, height: 2400 }, { accept: true }]);
  for (const one of [id, preview]) assert.ok(!(await bytesOf(channel, one)).includes(SECRET));
  assert.equal((await bytesOf(channel, id)).length, size);

  let release;
  const [held, loaded] = [new Promise((resolve) => { release = resolve; }), []];
  const prepare = (other) => other.route(TRANSFERS, async (route) => {
    loaded.push(route.request().url());
    await held;
    await route.continue();
  });
  const ben = await site.open('ben', 'bare', { channel }, { prepare });
  const picture = button(ben, 'Beach.jpg');
  const box = await picture.boundingBox();
  assert.deepEqual([box.width, box.height], [200, 300]);
  release();
  assert.equal(await widthOf(picture.locator('img')), 427);
  assert.deepEqual(await picture.boundingBox(), box);
  assert.ok(loaded.every((url) => url.includes(preview)), 'the list only loads the preview');
  await picture.click();
  await until(() => widthOf(viewer(ben, 'Beach.jpg').getByRole('img')), (width) => width === 1600, 'the whole picture');
  await audit(ben, 'files-viewer');
  await ben.keyboard.press('Escape');
  await picture.and(ben.locator(':focus')).waitFor();

  await act(message(page, 'Look'), 'Edit');
  await say(page, 'Look here', 'Edit the message');
  await message(ben, 'Look here').waitFor();
  assert.deepEqual((await stored(channel))[0].payload.files, sent.payload.files);
});

test("on a phone and in a host's dialog, the picture fits, and Escape closes only it", async () => {
  const [page, channel] = await open('pam', 'dialog', { ...PHONE, colorScheme: 'dark' });
  await choose(page, 'Chart.png', CHART);
  await say(page, 'The numbers');
  await share(channel, '', await upload(channel, 'Talk.wav', wave()), await upload(channel, 'Plan.pdf', '%PDF-1.4'));
  await stored(channel, 2);
  await widthOf(button(page, 'Chart.png').locator('img'));
  await until(() => page.locator('audio').evaluate((node) => node.duration), Boolean, 'the length');
  await audit(page, 'files-phone');
  await button(page, 'Chart.png').tap();
  await until(() => widthOf(viewer(page, 'Chart.png').getByRole('img')), (width) => width > 640, 'the whole picture');
  await audit(page, 'files-phone-viewer');
  await page.keyboard.press('Escape');
  await gone(viewer(page, 'Chart.png'));
  assert.ok(await field(page).isVisible());
});

test('files are pasted and dropped, show their progress, and their message waits for them', async () => {
  const [page, channel] = await open('dot');
  let release;
  const held = new Promise((resolve) => { release = resolve; });
  await page.route(TRANSFERS, (route) => held.then(() => route.continue()));
  await field(page).evaluate((node) => {
    const transfer = (file) => {
      const data = new DataTransfer();
      data.items.add(file);
      return data;
    };
    const init = { bubbles: true, cancelable: true };
    node.dispatchEvent(new ClipboardEvent('paste', { ...init, clipboardData: transfer(new File(['pasted'], `${'ü'.repeat(300)}\n.txt`)) }));
    node.dispatchEvent(new DragEvent('drop', { ...init, dataTransfer: transfer(new File([], 'empty.txt')) }));
  });
  await page.getByRole('progressbar', { name: 'Uploading empty.txt' }).waitFor();
  await say(page, 'Two files');
  await page.getByText('It is sent when the upload is done.').waitFor();
  release();
  const { files } = (await stored(channel))[0].payload;
  assert.deepEqual(files.map(({ name, size }) => [name, size]), [[`${'ü'.repeat(250)} .txt`, 6], ['empty.txt', 0]]);
  const [download] = await Promise.all([page.waitForEvent('download'), page.getByRole('link', { name: /6 bytes/ }).click()]);
  assert.equal(readFileSync(await download.path(), 'utf8'), 'pasted');

  // A dropped folder is refused in words, and the file beside it is attached.
  await drop(page.getByRole('log'), `${ROOT}docs/images`, `${ROOT}LICENSE`);
  await page.getByRole('alert').getByText("A folder can't be attached.").waitFor();
  await page.locator('.st-uploads .st-small').waitFor();
  assert.deepEqual(await page.locator('.st-uploads bdi').allTextContents(), ['LICENSE']);
});

test('a file that is attached offline is sent later, in a thread with its people', async () => {
  const channel = await site.room('Launch', 'ola');
  const mid = await site.say(channel, 'ben', 'The chart?');
  let [isOnline, socket] = [true];
  const prepare = (page) => page.routeWebSocket(/\/ws/, (ws) => (isOnline ? (socket = ws).connectToServer() : ws.close()));
  const page = await site.render('ola', 'thread', { channel, mid }, { prepare });
  await page.getByText('No replies yet.').waitFor();
  isOnline = false;
  await socket.close();
  await page.getByText('You are offline').waitFor();
  await choose(page, 'Chart.png', CHART);
  await say(page, 'Here', 'Reply');
  isOnline = true;
  const { payload } = (await stored(channel, 2))[1];
  assert.deepEqual([payload.notify, payload.files[0].type], [['ben'], 'image/png']);
});

test('a file that is too large, or over the allowance, is refused in words', async () => {
  const [page] = await open('max', 'bare', { show: 'render' });
  await choose(page, 'huge.bin', Buffer.alloc(12_000_001));
  await page.getByText('Too large: a file can have up to 12 MB.').waitFor();
  await choose(page, 'first.bin', Buffer.alloc(8_000_000));
  await page.getByText('8 MB').waitFor();
  await choose(page, 'second.bin', Buffer.alloc(8_000_000));
  await page.getByText('your daily allowance is used up').waitFor();
  assert.equal(await button(page, 'Try again').count(), 0);
  await audit(page, 'files-refused');
});

test('files are only offered where the room has them, and the member may publish', async () => {
  const [channel, plain] = [await site.room('Launch'), 'chat:plain'];
  await site.backend.setMembership(channel, 'rex', { role: 'reader' });
  await site.backend.setMembership(plain, 'rex', {});
  for (const name of [channel, plain]) {
    const page = await site.render('rex', 'bare', { channel: name });
    await joined(page);
    assert.equal(await page.locator('input[type=file]').count(), 0);
  }
});

test("the gateway's type and name decide what is shown, whatever a payload claims", async () => {
  const [page, channel] = await open('eve');
  const [html, chart] = [await upload(channel, 'page.html', '<script>alert(1)</script>'), await upload(channel, 'Chart.png', CHART)];
  const claim = { name: 'cat.png', type: 'image/png', size: 1 };
  await share(channel, 'Disguised', { ...html, ...claim });
  await message(page, 'Disguised').getByRole('link', { name: 'page.html 25 bytes' }).waitFor();
  await share(channel, 'Unknown', { ...claim, id: 'a'.repeat(26), preview: 'b'.repeat(26) });
  await message(page, 'Unknown').getByText('This file is not available.').waitFor();
  await share(channel, 'Modest', { ...chart, name: 'notes.txt', type: 'text/plain', width: 1_000_000, height: 1 });
  await widthOf(button(message(page, 'Modest'), 'Chart.png').locator('img'));
  await share(channel, 'Bait', { ...html, ...claim, preview: chart.id });
  await message(page, 'Bait').locator('.st-picture').click();
  await viewer(page, 'page.html').getByRole('link', { name: 'Download, 25 bytes' }).waitFor();
  await page.keyboard.press('Escape');
  const broken = await upload(channel, 'Cut.png', CHART.subarray(0, 20));
  await share(channel, 'Damaged', broken);
  await message(page, 'Damaged').getByRole('link', { name: 'Cut.png' }).waitFor();
  await share(channel, 'Odd', ...ODD.slice(0, 10).map((odd) => ({ ...chart, width: odd, height: odd, preview: odd })));
  await until(() => button(message(page, 'Odd'), 'Chart.png').count(), (count) => count === 10, 'the pictures');
});

test('a video plays', async () => {
  const [page, channel] = await open('vic', 'bare', { mode: 'development' });
  await choose(page, 'Clip.webm', await videoOf(page));
  await say(page, 'Watch');
  await share(channel, 'And listen', await upload(channel, 'Talk.wav', wave()));
  await share(channel, '', await upload(channel, 'Chart.png', CHART), await upload(channel, 'Plan.pdf', '%PDF-1.4'));
  await stored(channel, 3);
  const video = page.locator('video[src]');
  await video.evaluate((node) => node.play());
  await until(() => video.evaluate((node) => node.videoWidth * node.currentTime), Boolean, 'playing');
  await audit(page, 'files');
});

test('an address that expires while a file plays is renewed, and it goes on where it was', async () => {
  const gate = expiring();
  const [page, channel] = await open('ida', 'bare', { prepare: gate.prepare });
  await share(channel, '', await upload(channel, 'Talk.wav', wave()));
  const audio = page.locator('audio[src]');
  await audio.evaluate((node) => Object.assign(node, { playbackRate: 2 }).play());
  await until(() => audio.evaluate((node) => node.currentTime), Boolean, 'playing');
  gate.isExpired = true;
  await audio.evaluate((node) => { node.currentTime = 500; });
  await until(() => audio.evaluate((node) => node.currentTime), (time) => time > 501, 'playing again');
  assert.deepEqual([gate.refused > 0, await audio.evaluate((node) => node.playbackRate)], [true, 2]);

  // The element also reports that it waits between the gateway's answer and the rendering of that.
  await audio.evaluate((node) => {
    const { send } = WebSocket.prototype;
    const onMessage = ({ data }) => data.includes('v1/files/') && node.dispatchEvent(new Event('waiting'));
    WebSocket.prototype.send = function (data) {
      this.addEventListener('message', onMessage);
      send.call(this, data);
    };
  });
  for (const start of [250, 100]) {
    const { asked } = gate;
    await audio.evaluate((node) => node.pause());
    await sleep(page);
    await audio.evaluate((node, currentTime) => Object.assign(node, { currentTime }).play().catch(() => {}), start);
    await until(() => gate.asked, (count) => count > asked, 'a request for an address');
    await until(() => audio.evaluate((node) => node.currentTime), (time) => time > start + 1, 'playing after a sleep');
    assert.equal(gate.asked, asked + 1);
  }
});

test('a picture whose address has expired loads, and so does a download after a sleep', async () => {
  const gate = expiring();
  const [page, channel] = await open('sol', 'bare', { prepare: gate.prepare });
  gate.isExpired = true;
  await share(channel, '', await upload(channel, 'Chart.png', CHART));
  await widthOf(button(page, 'Chart.png').locator('img'));
  assert.equal(gate.refused, 1);

  await share(channel, '', await upload(channel, 'Plan.pdf', '%PDF-1.4'));
  const link = page.getByRole('link', { name: /Plan.pdf/ });
  await link.waitFor();
  await page.unroute(TRANSFERS);
  const { asked } = gate;
  await sleep(page);
  const [download] = await Promise.all([page.waitForEvent('download'), link.dispatchEvent('click')]);
  assert.deepEqual([gate.asked - asked, download.suggestedFilename()], [1, 'Plan.pdf']);
  await say(page, 'Still here');
  await stored(channel, 3);
});

test('an old draft uploads its picture again if the preview is gone, and keeps a file that is still there', async () => {
  const [page, channel] = await open('fay');
  await choose(page, 'Beach.jpg', await photoOf(page));
  await choose(page, 'Plan.pdf', Buffer.from('%PDF-1.4'));
  await until(() => page.locator('.st-uploads .st-small').count(), (count) => count === 2, 'the uploads');
  await widthOf(page.locator('img.st-thumbnail'));
  lose(channel, 'preview');
  let puts = 0;
  page.on('request', (request) => { puts += request.method() === 'PUT'; });
  await sleep(page);
  await say(page, 'From Friday');
  const [photo, plan] = (await stored(channel))[0].payload.files;
  for (const id of [photo.id, photo.preview, plan.id]) assert.ok((await bytesOf(channel, id)).length > 0);
  assert.equal(puts, 2);
  await gone(page.locator('.st-uploads'));
});

test('an old upload that is gone after a reload is not sent, from a draft or from the outbox', async () => {
  let [isOnline, socket] = [true];
  const prepare = (page) => page.routeWebSocket(/\/ws/, (ws) => (isOnline ? (socket = ws).connectToServer() : ws.close()));
  const [page, channel] = await open('gus', 'bare', { prepare, show: 'render' });
  for (const isQueued of [false, true]) {
    const text = isQueued ? 'Queued' : 'Drafted';
    await choose(page, 'Contract.pdf', Buffer.from('%PDF-1.4'));
    await page.locator('.st-uploads .st-small').waitFor();
    if (isQueued) {
      isOnline = false;
      await socket.close();
      await page.getByText('You are offline').waitFor();
      await say(page, text);
      await message(page, text).waitFor();
    }
    lose(channel);
    await page.reload();
    isOnline = true;
    await joined(page);
    if (!isQueued) await say(page, text);
    await message(page, text).getByText('Not uploaded. Attach it again.').waitFor();
    await message(page, text).getByText('Not sent: a file is not uploaded.').waitFor();
    assert.equal((await site.backend.history(channel)).messages.length, Number(isQueued));
    await button(page, 'Remove Contract.pdf').click();
    assert.deepEqual((await stored(channel, 1 + isQueued)).at(-1).payload, { text });
  }
});

test('a huge picture or preview waits for a click, whatever its payload claims, and an animated PNG is a picture', async () => {
  const [page, channel] = await open('hal');
  await page.evaluate(() => document.addEventListener('load', ({ target }) => {
    if (target.naturalWidth > 4032 && target.checkVisibility({ visibilityProperty: true })) globalThis.wasPainted = true;
  }, true));
  const [huge, photo] = [await upload(channel, 'Huge.png', png(6000, 6000)), await upload(channel, 'Photo.png', png(4032, 3024))];
  await share(channel, '', { ...huge, width: 100, height: 100 }, { ...photo, name: 'Bait.png', preview: huge.id }, photo);
  for (const name of ['Huge.png', 'Bait.png']) await button(page, name).getByTitle('Show large picture').waitFor();
  await button(page, 'Photo.png').locator('img').waitFor();
  assert.deepEqual([await page.locator('.st-picture img').count(), await page.evaluate(() => globalThis.wasPainted)], [1, undefined]);
  await audit(page, 'files-huge');
  await button(page, 'Huge.png').click();
  assert.equal(await widthOf(viewer(page, 'Huge.png').getByRole('img')), 6000);
  await page.keyboard.press('Escape');

  const file = await upload(channel, 'Wave.png', png(64, 64, { isAnimated: true }));
  assert.match(file.type, /apng$/);
  await share(channel, '', file);
  assert.equal(await widthOf(button(page, 'Wave.png').locator('img')), 64);
});

test('a picture returns after an outage', async () => {
  const [page, channel] = await open('oda');
  let refused = 0;
  await page.route(TRANSFERS, (route) => (refused++ < 4 ? route.fulfill({ status: 503 }) : route.continue()));
  await share(channel, '', await upload(channel, 'Chart.png', CHART));
  await page.getByRole('link', { name: /Chart.png/ }).waitFor();
  await widthOf(button(page, 'Chart.png').locator('img'));
});

test('an old link that fails during an outage leaves the chat in its tab', async () => {
  const [page, channel] = await open('tia', 'bare', PHONE);
  await share(channel, '', await upload(channel, 'Plan.pdf', '%PDF-1.4'));
  await page.locator('a.st-file[href]').waitFor();
  await page.context().route(TRANSFERS, (route) => route.fulfill({ status: 503, json: { code: 'unavailable' } }));
  await sleep(page);
  const [tab] = await Promise.all([page.context().waitForEvent('page'), page.locator('a.st-file').dispatchEvent('click')]);
  await tab.waitForURL(TRANSFERS);
  assert.ok(page.url().startsWith(site.origin));
});

test('a long list of pictures only asks for those near the reader', async () => {
  const [channel, gate] = [await site.room('Launch', 'lee'), expiring()];
  const chart = await upload(channel, 'Chart.png', CHART);
  await site.sayMany(channel, 50, (i) => ({ payload: { text: `No. ${i}`, files: [{ ...chart, width: 400, height: 300 }] } }));
  const page = await site.open('lee', 'bare', { channel }, { prepare: gate.prepare });
  await widthOf(message(page, 'No. 49').locator('img'));
  await until(() => page.locator('.st-picture').count(), (count) => count === 50, 'the rows');
  assert.ok(gate.asked <= 16, `${gate.asked} requests`);
});

test("with only fileUrl, new files go to the gateway, and the app's earlier ones still load", async () => {
  const [page, channel] = await open('old', 'moved');
  await share(channel, 'Earlier', { id: 'chart.png', name: 'Earlier.png', size: 9, type: 'image/png' });
  await widthOf(button(page, 'Earlier.png').locator('img[src="/files/chart.png"]'));
  await choose(page, 'New.png', CHART);
  const thumbnail = page.locator('.st-uploads img[src*="/v1/files/"]');
  await thumbnail.waitFor();
  assert.deepEqual(await page.evaluate(() => [...globalThis.asked]), ['chart.png']);
  await page.reload(); // The draft appears before the gateway has said what it offers.
  await thumbnail.waitFor();
  await say(page, 'Now');
  await stored(channel, 2);
  await widthOf(button(page, 'New.png').locator('img[src*="/v1/files/"]'));
  assert.deepEqual(await page.evaluate(() => [...globalThis.asked]), ['chart.png']);
});

test('with upload and fileUrl, the gateway gets no file', async () => {
  const gate = expiring();
  const [page, channel] = await open('own', 'room', { prepare: gate.prepare });
  await page.locator('input[type=file]').setInputFiles({ name: 'Own.png', mimeType: 'image/png', buffer: CHART });
  await say(page, 'Mine');
  assert.deepEqual((await stored(channel))[0].payload.files, [{ id: 'stored-1', name: 'Own.png', size: CHART.length, type: 'image/png' }]);
  await page.getByRole('log').locator('a[href="/files/stored-1"]').waitFor();
  assert.equal(gate.asked, 0);
});

// It replaces the gateway, so it comes last.
test('earlier files still load when no rule has files any more', async () => {
  const channel = await site.room('Archive', 'ann');
  const file = await site.backend.upload(channel, Buffer.from('Kept'), { name: 'Minutes.txt', from: 'ann' });
  await site.say(channel, 'ann', '', { payload: { text: '', files: [file, { ...file, id: 'of-an-app', name: 'Lost.txt' }] } });
  await site.startGateway('cluster.yaml');
  const page = await site.render('ann', 'bare', { channel });
  const link = page.getByRole('link', { name: /Minutes.txt/ });
  const address = await until(() => link.getAttribute('href'), Boolean, 'the address');
  assert.equal(await (await fetch(address)).text(), 'Kept');
  await page.getByText('This file is not available.').waitFor();
  assert.deepEqual([await page.getByRole('link').count(), await button(page, 'Attach files').count()], [1, 0]);
});
