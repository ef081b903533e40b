// Pictures, voice memos and videos in each engine.

import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { deflateSync } from 'node:zlib';
import { pngChunk } from '../../../client/js/test/lib/pictures.mjs';
import { OUT } from '../lib/browser.mjs';
import { SIZES, inEngines } from '../lib/engines.mjs';
import { ROOT } from '../lib/ui-site.mjs';

/** Writes a white PNG with a black line in every fourth column, and returns its path. */
function lines(width, height) {
  const header = Buffer.from([0, 0, width >> 8, width, 0, 0, height >> 8, height, 1, 0, 0, 0, 0]);
  const row = Buffer.alloc(1 + Math.ceil(width / 8), 0b01110111).fill(0, 0, 1);
  const path = `${OUT}lines-${width}.png`;
  mkdirSync(OUT, { recursive: true });
  // A picture that is smaller than its preview would get none.
  const pixels = deflateSync(Buffer.concat(Array(height).fill(row)), { level: 0 });
  writeFileSync(path, Buffer.concat([
    Buffer.from('89504e470d0a1a0a', 'hex'), pngChunk('IHDR', header), pngChunk('IDAT', pixels), pngChunk('IEND'),
  ]));
  return path;
}

async function enter(tab, size) {
  const channel = await tab.site.room('Media', tab.member, 'ben');
  await tab.openPage(`<starling-room token-url="/token" channel="${channel}" style="height: 100dvh"></starling-room>`, size);
  return channel;
}

async function send(tab, path) {
  await tab.attach(path);
  await tab.sees('.st-uploads .st-small');
  await tab.click('[part=send]');
  await tab.until(() => $('[data-mid] .st-picture img')?.naturalWidth);
}

inEngines((test) => {
  test('a preview skips no thin line', async (tab) => {
    await enter(tab);
    await send(tab, lines(3000, 2000));
    const { width, least, most } = await tab.run(async () => {
      const picture = await createImageBitmap(await (await fetch($('.st-picture img').src, { cache: 'no-store' })).blob());
      const context = Object.assign(document.createElement('canvas'), { width: picture.width }).getContext('2d');
      context.drawImage(picture, 0, 0);
      const greys = context.getImageData(4, 50, picture.width - 8, 1).data.filter((_, i) => i % 4 === 0);
      return { width: picture.width, least: Math.min(...greys), most: Math.max(...greys) };
    });
    // Each of its pixels covers a line, so all have about the same grey. Skipping lines makes stripes.
    assert.ok(width === 640 && least > 160 && most < 225, `${width} px, greys from ${least} to ${most}`);
  });

  test('a tall screenshot opens at a readable width, and scrolls', async (tab) => {
    for (const [device, least] of [['laptop', 900], ['phone', 400]]) {
      await enter(tab, SIZES[device]);
      await send(tab, lines(1170, 6000));
      await tab.click('.st-picture');
      await tab.until((width) => $('dialog img')?.naturalWidth === 1170 && $('dialog img').width >= width, least);
      await tab.reaches('dialog a', 'Download');
      await tab.press('Tab', 'End');
      await tab.until(() => $('dialog img').getBoundingClientRect().bottom < innerHeight);
    }
  });

  test("a voice memo gets a player for audio, and a video that can't be shown is a download", async (tab) => {
    const channel = await enter(tab);
    // Whether a browser can show HEVC depends on its machine.
    for (const [name, ...kinds] of [
      ['memo.webm', 'audio'], ['memo.mp4', 'audio'], ['hevc.mov', 'download', 'video'], ['clip.webm', 'video'],
    ]) {
      const bytes = readFileSync(`${ROOT}test/browser/ui/media/${name}`);
      const file = await tab.site.backend.upload(channel, bytes, { name, from: 'ben' });
      await tab.site.say(channel, 'ben', '', { payload: { text: '', files: [file] } });
      await tab.until((one, expected) => expected.some((kind) => {
        const media = $(`${kind}[aria-label="${one}"]`);
        if (kind === 'download') return Boolean($('a.st-file[href]', one));
        return media?.duration > 0 && (kind === 'audio' || media.videoWidth > 0);
      }), name, kinds);
    }
  });
});
