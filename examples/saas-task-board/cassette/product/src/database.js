// PostgreSQL, found by DATABASE_URL or by PGHOST, PGUSER and the like. Opening it applies the migrations that are missing.
import { readFile, readdir } from 'node:fs/promises';
import pg from 'pg';

const MIGRATIONS = new URL('../migrations/', import.meta.url);

/**
 * {query, transaction, close}. query(sql, ...values) gives the rows; transaction(work) calls work(query), and undoes it
 * when that throws. All tables are in `schema`, so that each test can have its own.
 */
export async function openDatabase({ schema = 'public' } = {}) {
  if (!/^[a-z_][a-z0-9_]*$/.test(schema)) throw new Error(`${schema} is no name for a schema.`);
  const pool = new pg.Pool({
    connectionString: process.env.DATABASE_URL,
    connectionTimeoutMillis: 10_000,
    options: `-c search_path=${schema} -c statement_timeout=30s`,
  });
  pool.on('error', (error) => console.error(`an idle connection to the database broke: ${error.message}`));
  const queryOf = (client) => async (sql, ...values) => (await client.query(sql, values)).rows;

  async function transaction(work) {
    const client = await pool.connect();
    try {
      await client.query('BEGIN');
      const result = await work(queryOf(client));
      await client.query('COMMIT');
      return result;
    } catch (error) {
      await client.query('ROLLBACK');
      throw error;
    } finally {
      client.release();
    }
  }

  await transaction((query) => migrate(query, schema));
  return { query: queryOf(pool), transaction, close: () => pool.end() };
}

// In the order of their names, each once. Servers that start together wait for each other.
async function migrate(query, schema) {
  await query('SELECT pg_advisory_xact_lock(hashtext($1))', `migrations of ${schema}`);
  if ((await query('SELECT FROM pg_namespace WHERE nspname = $1', schema)).length === 0) await query(`CREATE SCHEMA ${schema}`);
  await query('CREATE TABLE IF NOT EXISTS migrations (name text PRIMARY KEY, applied timestamptz NOT NULL DEFAULT now())');
  for (const name of (await readdir(MIGRATIONS)).filter((file) => file.endsWith('.sql')).sort()) {
    const added = await query('INSERT INTO migrations (name) VALUES ($1) ON CONFLICT DO NOTHING RETURNING name', name);
    if (added.length > 0) await query(await readFile(new URL(name, MIGRATIONS), 'utf8'));
  }
}
