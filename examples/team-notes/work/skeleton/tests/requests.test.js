import assert from 'node:assert/strict';
import test from 'node:test';
import { field } from '../src/requests.js';

test('a field is text within its limits', () => {
  assert.equal(field({ name: 'Ada' }, 'name', 1, 3), 'Ada');
  for (const name of ['', 'Grace', ['A'], '\0', undefined]) assert.throws(() => field({ name }, 'name', 1, 3), { status: 400 });
});
