import assert from 'node:assert/strict';
import test from 'node:test';
import { serve } from './fixtures.js';

const { client, user } = await serve();

test('R3: only the team reads its notes, newest first', async () => {
  const owner = await user();
  const [member, stranger, longest] = [await user('member', owner.team), await user(), 'x'.repeat(500)];
  for (const text of ['a', longest]) assert.equal((await owner('POST', '/api/notes', { text })).status, 201);
  for (const text of ['', `${longest}x`]) assert.equal((await owner('POST', '/api/notes', { text })).status, 400);
  assert.deepEqual((await member('GET', '/api/notes')).json.map((note) => note.text), [longest, 'a']);
  assert.deepEqual((await stranger('GET', '/api/notes')).json, []);
});

test('R4: a visitor gets the page', async () => {
  assert.equal((await client()('GET', '/')).status, 200);
});
