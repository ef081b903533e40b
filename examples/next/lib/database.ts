import { Pool, type PoolClient, type QueryResultRow } from "pg";

// Your app has migrations instead.
const TABLES = `
  CREATE TABLE IF NOT EXISTS sessions (id text PRIMARY KEY, account text NOT NULL);
  CREATE TABLE IF NOT EXISTS inquiries (listing text, buyer text, offer int, PRIMARY KEY (listing, buyer));
  CREATE TABLE IF NOT EXISTS sales (listing text PRIMARY KEY, buyer text NOT NULL, price int NOT NULL)`;

const pool = new Pool({ connectionString: process.env.STARLING_DATABASE_URL });
pool.on("error", (error) => console.error(`database: ${error.message}`));
let hasTables = false;

export async function transaction<T>(work: (db: PoolClient) => Promise<T>): Promise<T> {
  if (!pool.options.connectionString) throw new Error("STARLING_DATABASE_URL must be set: use npm run dev");
  const db = await pool.connect();
  try {
    if (!hasTables) await db.query(TABLES);
    hasTables = true;
    await db.query("BEGIN");
    const result = await work(db);
    await db.query("COMMIT");
    db.release();
    return result;
  } catch (error) {
    db.release(true); // closes the connection, which rolls back
    throw error;
  }
}

export function query<Row extends QueryResultRow>(sql: string, values: unknown[]): Promise<Row[]> {
  return transaction(async (db) => (await db.query<Row>(sql, values)).rows);
}
