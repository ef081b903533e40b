// The words for a file that the gateway has refused.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { refusalOf } from '../dist/files/storing.js';
import { english } from '../dist/labels.js';

test('a file that is too large is refused with the limit, unless a proxy has refused it', () => {
  const words = (fields) => refusalOf({ code: 'too_large', ...fields }, english);
  assert.equal(words({ message: 'other words', limitBytes: 25_000_000 }), 'Too large: a file can have up to 25 MB.');
  assert.equal(words({ message: 'the file is over the limit of a proxy' }), english.fileTooLarge);
});
