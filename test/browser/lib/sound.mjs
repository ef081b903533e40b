// Counts the sounds of pages.

import { until } from './browser.mjs';

/** Lets pages play without a click. */
export const AUTOPLAY = '--autoplay-policy=no-user-gesture-required';

/** It is a `prepare`, for all tabs of the page's browser. */
export const listen = (page) => page.context().addInitScript(() => {
  Object.assign(globalThis, { sounds: 0, incoming: [] });
  // A page of `Site.render` has no audio, so it gets nodes that accept any call.
  if (!globalThis.AudioContext) {
    const silent = new Proxy(() => {}, { get: () => silent, apply: () => silent });
    globalThis.AudioContext = class { state = 'running'; async resume() {} async suspend() {} async close() {} };
    globalThis.OscillatorNode = class { frequency = silent; connect = silent; start() {} stop() {} };
    globalThis.GainNode = class { gain = silent; };
  }
  const { start } = OscillatorNode.prototype;
  OscillatorNode.prototype.start = function counted() {
    globalThis.sounds++;
    start.call(this);
  };
});

export const sounds = async (...pages) => (
  (await Promise.all(pages.map((page) => page.evaluate('sounds')))).reduce((sum, count) => sum + count));

export const played = (count, ...pages) => until(() => sounds(...pages), (now) => now === count, 'the sounds');

/** Waits until the next sound is allowed. */
export const rested = (page) => page.evaluate(() => navigator.locks.request('starling-sound', () => {}));
