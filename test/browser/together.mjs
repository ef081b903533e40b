// Runs the files of tests that FILES names in one process, each as a suite. They share the loaded libraries,
// the compiled code and the bundles, which would cost each file several seconds of CPU time.

import { createRequire } from 'node:module';
import { after, describe } from 'node:test';
import { closeMirror } from './lib/dom/mirror.mjs';

after(closeMirror);

// `require` is synchronous, so a file's hooks and tests belong to its suite.
const require = createRequire(import.meta.url);
for (const file of process.env.FILES.split(/\s+/).filter(Boolean)) describe(file, () => void require(`./${file}`));
