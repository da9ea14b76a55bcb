const assert = require('node:assert/strict');
const test = require('node:test');
const { total } = require('./invoice');

test('adds tax', () => assert.equal(total([{ cents: 100, quantity: 2 }], 0.2), 240));
