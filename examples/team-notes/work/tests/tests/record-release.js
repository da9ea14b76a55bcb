// Adds sample data of the present version to tests/releases/.
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { migrate } from '../src/database.js';
import { serve } from './fixtures.js';
import { hashOf, inEmptySchema, rowsOf } from './releases.js';

await inEmptySchema(async (db) => {
  await migrate(db);
  const owner = await (await serve(db)).user();
  for (const text of ["Zoë's first note", 'Order #Paper and #ink']) {
    const { status } = await owner('POST', '/api/notes', { text });
    if (status === 404) await db.rows('INSERT INTO notes (team, text) VALUES ($1, $2)', owner.team, text); // the skeleton has no such route
  }
  const migrations = Object.fromEntries(readdirSync('migrations').sort().map((name) => [name, hashOf(name)]));
  const tables = {};
  for (const table of ['teams', 'users', 'sessions', 'notes']) tables[table] = await rowsOf(db, table);
  mkdirSync('tests/releases', { recursive: true });
  const release = JSON.stringify({ migrations, tables, cookie: owner.cookie }, null, 2);
  writeFileSync(`tests/releases/${readdirSync('tests/releases').length + 1}.json`, `${release}\n`);
});
