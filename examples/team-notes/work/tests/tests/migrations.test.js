import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import test from 'node:test';
import { migrate } from '../src/database.js';
import { serve } from './fixtures.js';
import { hashOf, inEmptySchema, rowsOf } from './releases.js';

for (const file of readdirSync('tests/releases')) {
  test(`launch-migrations: the data of ${file} survives`, () => inEmptySchema(async (db) => {
    const { migrations, tables, cookie } = JSON.parse(readFileSync(`tests/releases/${file}`));
    for (const [name, hash] of Object.entries(migrations)) assert.equal(hashOf(name), hash, `${name} was edited`);
    await migrate(db, Object.keys(migrations));
    for (const [table, rows] of Object.entries(tables)) {
      await db.rows(`INSERT INTO ${table} SELECT * FROM json_populate_recordset(NULL::${table}, $1)`, JSON.stringify(rows));
    }
    await migrate(db);
    await migrate(db);
    for (const [table, rows] of Object.entries(tables)) {
      const kept = await rowsOf(db, table);
      for (const row of rows) assert.ok(kept.some((one) => Object.keys(row).every((key) => String(one[key]) === String(row[key]))), table);
    }
    const notes = await (await serve(db)).client(cookie)('GET', '/api/notes');
    assert.equal(notes.status, 200);
    assert.equal(notes.json.length, 2);
  }));
}
