import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import test from 'node:test';
import { serve } from './fixtures.js';

const { client, user } = await serve();
const newAccount = () => ({ team: 'Engines', email: `${randomUUID()}@example.com`, password: '0123456789' });

test('R1: signs up once, and signs in with the right password only', async () => {
  const [account, ada] = [newAccount(), client()];
  assert.equal((await client()('POST', '/api/sign-up', { ...account, password: '012345678' })).status, 400);
  assert.equal((await client()('POST', '/api/sign-up', account)).status, 200);
  assert.equal((await client()('POST', '/api/sign-up', account)).status, 409);
  assert.equal((await ada('POST', '/api/sign-in', { ...account, password: '9876543210' })).status, 401);
  assert.equal((await ada('POST', '/api/sign-in', account)).status, 200);
  assert.equal((await ada('GET', '/api/me')).json.role, 'owner');
});

test('R2: the owner adds a member, who cannot add more', async () => {
  const [account, owner, member] = [newAccount(), await user(), client()];
  assert.equal((await owner('POST', '/api/members', account)).status, 201);
  assert.equal((await member('POST', '/api/sign-in', account)).json.team, owner.team);
  assert.equal((await member('POST', '/api/members', newAccount())).status, 403);
});
