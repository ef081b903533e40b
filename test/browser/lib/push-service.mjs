// A Web Push service on loopback. It also has the browser's keys, and so can read what it gets.

import { execFileSync } from 'node:child_process';
import { createECDH, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { decrypt } from 'http_ece';

/** statuses has the first answers for some subscriptions, by name. All other pushes are accepted. */
export async function startPushService(t, statuses) {
  const folder = mkdtempSync(join(tmpdir(), 'starling-push-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const [key, certificate] = [join(folder, 'key.pem'), join(folder, 'certificate.pem')];
  execFileSync('openssl', ['req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-keyout', key, '-out', certificate,
    '-subj', '/CN=push', '-addext', 'subjectAltName=IP:127.0.0.1'], { stdio: 'pipe' });

  const privateKey = createECDH('prime256v1');
  const keys = { p256dh: privateKey.generateKeys('base64url'), auth: randomBytes(16).toString('base64url') };
  const pushes = [];
  const server = createServer({ key: readFileSync(key), cert: readFileSync(certificate) }, async (request, response) => {
    const data = decrypt(await buffer(request), { version: 'aes128gcm', privateKey, authSecret: keys.auth }).toString();
    const name = request.url.slice(1);
    pushes.push({ name, data, serverKey: /^vapid t=.+, k=(.+)/.exec(request.headers.authorization)?.[1] });
    response.writeHead(statuses[name]?.shift() ?? 201).end();
  }).listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  const host = `127.0.0.1:${server.address().port}`;
  return {
    host,
    certificate,
    subscription: (name) => ({ endpoint: `https://${host}/${name}`, keys }),
    pushesTo: (name) => pushes.filter((push) => push.name === name),
  };
}
