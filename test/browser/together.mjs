// Runs the files of tests that TEST_FILES names in one process, each as a suite. They share the loaded libraries,
// the compiled code, the bundles and Chromium, which would cost each file several seconds of CPU time.

import { createRequire } from 'node:module';
import { after, describe } from 'node:test';
import { closeSharedBrowser } from './lib/browser.mjs';

after(closeSharedBrowser);

// `require` is synchronous, so a file's hooks and tests belong to its suite.
const require = createRequire(import.meta.url);
for (const file of process.env.TEST_FILES.split(/\s+/).filter(Boolean)) describe(file, () => void require(`./${file}`));
