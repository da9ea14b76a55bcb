import assert from 'node:assert/strict';
import { execSync, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { connect } from '../src/database.js';
import { serve } from './fixtures.js';

test('launch-health: answers 200, and 503 without the database', async () => {
  const db = connect();
  const visitor = (await serve(db)).client();
  assert.equal((await visitor('GET', '/health')).status, 200);
  await db.close();
  assert.equal((await visitor('GET', '/health')).status, 503);
});

test('launch-settings: .env.example lists the variables, and a missing secret is named', () => {
  const read = String(execSync('grep -rh process.env src')).match(/(?<=process\.env\.)\w+/g);
  assert.deepEqual(new Set(readFileSync('.env.example', 'utf8').match(/^\w+/gm)), new Set(read));
  const { status, stderr } = spawnSync(process.execPath, ['src/server.js'], { env: { PORT: '0' }, encoding: 'utf8', timeout: 60_000 });
  assert.equal(status, 1);
  assert.match(stderr, /Error: DATABASE_URL/);
});
