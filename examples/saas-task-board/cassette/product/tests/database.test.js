import assert from 'node:assert/strict';
import { readdir } from 'node:fs/promises';
import { after, before, test } from 'node:test';
import { openDatabase } from '../src/database.js';
import { addTeam, emptyDatabase } from './helpers/database.js';

let database;

before(async () => {
  database = await emptyDatabase();
});
after(() => database.drop());

test('each migration is applied once, and the data stays', async () => {
  const { team } = await addTeam(database);
  const again = await openDatabase({ schema: database.schema });
  const applied = await again.query('SELECT name FROM migrations ORDER BY name');
  const teams = await again.query('SELECT id FROM teams');
  await again.close();
  assert.deepEqual(applied.map((row) => row.name), (await readdir(new URL('../migrations', import.meta.url))).sort());
  assert.deepEqual(teams, [{ id: team }]);
});

test('a transaction that throws leaves nothing', async () => {
  await assert.rejects(database.transaction(async (query) => {
    await query("INSERT INTO teams (name) VALUES ('Half')");
    throw new Error('on purpose');
  }), /on purpose/);
  assert.deepEqual(await database.query("SELECT FROM teams WHERE name = 'Half'"), []);
});
