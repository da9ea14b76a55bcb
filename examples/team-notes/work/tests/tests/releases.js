import { createHash, randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { connect } from '../src/database.js';

export const hashOf = (migration) => createHash('sha256').update(readFileSync(`migrations/${migration}`)).digest('hex');
export const rowsOf = async (db, table) => (await db.rows(`SELECT json_agg(${table}) AS rows FROM ${table}`))[0].rows ?? [];

export async function inEmptySchema(use) {
  const name = `release_${randomBytes(8).toString('hex')}`;
  const url = new URL(process.env.DATABASE_URL);
  url.searchParams.set('options', `-c search_path=${name} -c timezone=UTC`);
  const db = connect(url.href);
  await db.rows(`CREATE SCHEMA ${name}`);
  await use(db).finally(() => db.rows(`DROP SCHEMA ${name} CASCADE`));
}
