import { readdirSync, readFileSync } from 'node:fs';
import pg from 'pg';

export function connect(connectionString = process.env.DATABASE_URL) {
  if (!connectionString) throw new Error('DATABASE_URL is not set');
  const pool = new pg.Pool({ connectionString, allowExitOnIdle: true, connectionTimeoutMillis: 30_000 });
  pool.on('error', (error) => console.error(`database: ${error.message}`));
  return { rows: async (sql, ...values) => (await pool.query(sql, values)).rows, close: () => pool.end() };
}

export async function migrate(db, names = readdirSync('migrations').sort()) {
  await db.rows('CREATE TABLE IF NOT EXISTS migrations (name text PRIMARY KEY)');
  const applied = (await db.rows('SELECT name FROM migrations')).map((row) => row.name);
  for (const name of names.filter((one) => !applied.includes(one))) {
    // The statements of one query are one transaction.
    await db.rows(`INSERT INTO migrations VALUES (${pg.escapeLiteral(name)}); ${readFileSync(`migrations/${name}`)}`);
  }
}
