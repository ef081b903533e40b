// An npm registry for the scope @starling. All other packages come from the usual one.

import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { promisify } from 'node:util';

const VERSION = '1.2.3';
const script = (name, ...args) => promisify(execFile)(join(import.meta.dirname, '../../../hack', name), args);

async function startRegistry() {
  const files = new Map();
  const server = createServer(async (request, response) => {
    const path = decodeURIComponent(request.url);
    if (request.method === 'PUT') {
      const { _attachments: tarballs, ...description } = await json(request);
      files.set(path, JSON.stringify(description));
      for (const [name, { data }] of Object.entries(tarballs)) files.set(`${path}/-/${name}`, Buffer.from(data, 'base64'));
    }
    response.writeHead(files.has(path) ? 200 : 404, { 'Cache-Control': 'no-store' }).end(files.get(path) ?? '{}');
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return server;
}

/** Packs a script that runs STARLING in a new folder, with a stand-in for another platform, and publishes all packages. */
export async function publishPackages(folder) {
  const [own, other] = [process.platform, process.platform === 'linux' ? 'darwin' : 'linux'].map((os) => {
    const programs = join(folder, `${os}-${process.arch.replace('x64', 'amd64')}`);
    mkdirSync(programs, { recursive: true });
    return join(programs, 'starling');
  });
  // Compressing the real program would take longer than all else. `make test-release` packs that.
  writeFileSync(own, `#!/bin/sh\nexec '${process.env.STARLING}' "$@"\n`, { mode: 0o755 });
  writeFileSync(other, '');
  await script('npm-pack.sh', VERSION, folder, own, other);

  const server = (await startRegistry()).unref();
  const address = `//127.0.0.1:${server.address().port}/`;
  const setting = `@starling:registry=http:${address}`;
  const npmrc = join(folder, '.npmrc');
  writeFileSync(npmrc, `${setting}\n${address}:_authToken=test\naudit=false\nprefer-offline=true\n`);
  writeFileSync(join(folder, 'package.json'), '{}'); // npm looks for .npmrc beside it
  await script('npm-publish.sh', VERSION, folder, `--${setting}`);
  return { npmrc, close: () => server.close().closeAllConnections() };
}
