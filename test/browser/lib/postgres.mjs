// A private PostgreSQL server, which programs find through the variables of libpq.

import { startPostgres as startServer } from '../../../client/js/test/lib/postgres.mjs';

/** Starts a server on a Unix socket, sets PGHOST and PGUSER, and returns a function that stops it. */
export async function startPostgres() {
  const { url, stop } = await startServer();
  Object.assign(process.env, { PGHOST: /host=([^&]+)/.exec(url)[1], PGUSER: 'postgres' });
  return stop;
}
