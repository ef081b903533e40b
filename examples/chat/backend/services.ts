// The backend's secrets, and its connections to Starling and the database.

import { Backend } from "@starling/client/backend";
import pg from "pg";

const { DATABASE_URL, STARLING_URL = "", STARLING_KEY = "" } = process.env;
export const { TOKEN_SECRET = "", WEBHOOK_SECRET = "" } = process.env;

export const starling = new Backend({ url: STARLING_URL, key: STARLING_KEY });

/** Runs a statement, and returns its rows. */
export type Sql = <Row = object>(query: string, ...values: unknown[]) => Promise<Row[]>;

function sqlOf(database: pg.Pool | pg.PoolClient): Sql {
  return async <Row>(query: string, ...values: unknown[]) => (await database.query(query, values)).rows as Row[];
}

const pool = new pg.Pool({ connectionString: DATABASE_URL, max: 4 }).on("error", console.error);

export const sql = sqlOf(pool);

/**
 * Runs statements in a transaction. Don't call `starling` in it: with PGlite, gateways wait for its
 * end.
 */
export async function transaction<T>(run: (sql: Sql) => Promise<T>): Promise<T> {
  const client = await pool.connect();
  client.on("error", console.error);
  try {
    await client.query("BEGIN");
    const result = await run(sqlOf(client));
    await client.query("COMMIT");
    return result;
  } catch (error) {
    await client.query("ROLLBACK");
    throw error;
  } finally {
    client.off("error", console.error).release();
  }
}
