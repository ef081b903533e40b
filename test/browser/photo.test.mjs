// What the components do to a photo before they upload it, with pictures that the browser encodes and decodes.

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import {
  exif, pngChunk, SECRET, taggedAvif, taggedJpeg, taggedPng, taggedWebp,
} from '../../client/js/test/lib/pictures.mjs';
import { launch, newPage } from './lib/browser.mjs';

let browser, page;
before(async () => {
  const { outputFiles: [script] } = await build({
    entryPoints: [fileURLToPath(new URL('../../client/ui/src/files/photo.ts', import.meta.url))],
    bundle: true, write: false, globalName: 'photos',
  });
  browser = await launch();
  page = await newPage(browser);
  await page.addScriptTag({ content: script.text });
});
after(() => browser?.close());

/** Returns a picture with a colour profile. Its top left quarter is red, and its bottom half transparent. */
async function draw(type, width, height) {
  const address = await page.evaluate((wanted) => {
    const canvas = Object.assign(document.createElement('canvas'), { width: wanted.width, height: wanted.height });
    const context = canvas.getContext('2d', { colorSpace: 'display-p3' });
    // Noise makes the file as large as a photo's.
    const noise = context.createImageData(canvas.width, canvas.height / 2);
    for (let i = 0, seed = 1; i < noise.data.length; i++) noise.data[i] = (seed = (seed * 48_271) % 0x7fffffff) % 256;
    context.putImageData(noise, 0, 0);
    context.fillStyle = 'rgb(200 40 40)';
    context.fillRect(0, 0, canvas.width / 2, canvas.height / 2);
    return canvas.toDataURL(wanted.type);
  }, { type, width, height });
  return Buffer.from(address.split(',')[1], 'base64');
}

/** Prepares a file, and describes how the browser shows it before and afterwards. */
async function prepare(bytes, name = 'photo') {
  const result = await page.evaluate(async (given) => {
    async function look(blob) {
      const picture = blob && await createImageBitmap(blob).catch(() => undefined);
      if (!picture) return undefined;
      const { width, height } = picture;
      const context = new OffscreenCanvas(width, height).getContext('2d');
      context.drawImage(picture, 0, 0);
      const hash = context.getImageData(0, 0, width, height).data.reduce((sum, byte) => (sum * 31 + byte) | 0, 0);
      const quarters = [[1, 1], [3, 1], [1, 3], [3, 3]].map(([x, y]) => (
        [...context.getImageData(x * width / 4, y * height / 4, 1, 1).data]));
      const red = quarters.findIndex((pixel) => [200, 40, 40, 255].every((value, i) => Math.abs(pixel[i] - value) < 6));
      return { width, height, hash, red, isTransparent: quarters.some((pixel) => pixel[3] === 0) };
    }
    const original = new File([Uint8Array.from(atob(given.base64), (letter) => letter.charCodeAt(0))], given.name);
    const { file, width, height, preview } = await globalThis.photos.preparePhoto(original);
    const text = Array.from(new Uint8Array(await file.arrayBuffer()), (byte) => String.fromCharCode(byte)).join('');
    return {
      name: file.name, base64: btoa(text), size: [width, height], isSame: file === original,
      before: await look(original), after: await look(file), preview: await look(preview),
    };
  }, { base64: bytes.toString('base64'), name });
  return { ...result, bytes: Buffer.from(result.base64, 'base64') };
}

for (const [type, tag] of [['image/jpeg', taggedJpeg], ['image/png', taggedPng], ['image/webp', taggedWebp]]) {
  test(`${type} loses its location, keeps every pixel, and gets a preview that looks like it`, async () => {
    const { bytes, size, preview, ...shown } = await prepare(tag(await draw(type, 1280, 400), exif(6)));
    assert.ok(!bytes.includes(SECRET));
    assert.deepEqual(shown.after, shown.before);
    assert.deepEqual(size, [shown.before.width, shown.before.height]);
    assert.deepEqual([preview.width * 2, preview.height * 2], size);
    assert.notEqual(preview.red, -1);
    assert.deepEqual([preview.red, preview.isTransparent], [shown.before.red, type !== 'image/jpeg']);
  });
}

test('each orientation stays, and decides the size; a small picture gets no preview', async () => {
  const jpeg = await draw('image/jpeg', 64, 32);
  for (const [i, red] of [0, 1, 3, 2, 0, 1, 3, 2].entries()) {
    const result = await prepare(taggedJpeg(jpeg, exif(i + 1, i % 2 === 0)));
    assert.deepEqual([result.size, result.after.red, result.preview], [i < 4 ? [64, 32] : [32, 64], red, undefined]);
  }
});

test('AVIF loses its location, and is only encoded again if its tables are odd', async () => {
  const usual = await prepare(taggedAvif(), 'a.avif');
  assert.deepEqual([usual.name, usual.size, usual.after], ['a.avif', [8, 16], usual.before]);
  const odd = await prepare(taggedAvif({ exifLength: 0 }), 'a.avif');
  assert.deepEqual([odd.name, odd.size, odd.after.height], ['a.webp', [8, 16], 16]);
  assert.ok(!usual.bytes.includes(SECRET) && !odd.bytes.includes(SECRET));
});

test('a large animation gets no preview, which would stand still', async () => {
  const gif = Buffer.from('474946383961e803e803800000ff00000000002c00000000010001000002024401003b', 'hex');
  const padded = Buffer.concat([gif, Buffer.alloc(100_000)]);
  const result = await prepare(padded);
  assert.deepEqual([result.size, result.preview, result.bytes.equals(padded)], [[1000, 1000], undefined, true]);

  const png = await draw('image/png', 800, 100);
  const frame = Buffer.from(`00000000${png.toString('hex', 16, 24)}${'00'.repeat(14)}`, 'hex');
  const moving = await prepare(Buffer.concat([
    png.subarray(0, 33), pngChunk('acTL', [0, 0, 0, 1, 0, 0, 0, 0]), pngChunk('fcTL', frame), png.subarray(33),
  ]));
  assert.deepEqual([moving.size, moving.preview], [[800, 100], undefined]);
});

test('other files stay as they are, and a picture that cannot be shown still loses its location', async () => {
  for (const text of ['', SECRET, '<svg xmlns="http://www.w3.org/2000/svg" width="900" height="900"/>']) {
    const { isSame, size } = await prepare(Buffer.from(text), 'a.jpg');
    assert.deepEqual([isSame, size], [true, [undefined, undefined]]);
  }
  const { bytes, size } = await prepare(taggedJpeg(await draw('image/jpeg', 64, 32), exif(6)).subarray(0, 200));
  assert.deepEqual([bytes.includes(SECRET), size], [false, [undefined, undefined]]);
  assert.deepEqual(page.problems, []);
});
