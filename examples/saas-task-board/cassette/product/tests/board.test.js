import assert from 'node:assert/strict';
import { after, before, beforeEach, test } from 'node:test';
import { createBoard } from '../src/board.js';
import { addTeam, emptyDatabase } from './helpers/database.js';

let database;
let board;
let red;
let blue;

before(async () => {
  database = await emptyDatabase();
  board = createBoard({ database });
});
beforeEach(async () => {
  [red, blue] = [await addTeam(database), await addTeam(database)];
});
after(() => database.drop());

const refused = (status) => (error) => error.status === status;
const titles = async ({ team }, column) =>
  (await board.list(team)).filter((task) => task.column === column).map((task) => task.title).join(' ');

async function fill({ team, user }, ...names) {
  const made = {};
  for (const title of names) made[title] = (await board.create(team, user, { title })).id;
  return made;
}

test('a task is made, found, changed and deleted', async () => {
  const made = await board.create(red.team, red.user, { title: ' Paint ', notes: 'twice' });
  assert.deepEqual(made, {
    id: made.id, title: 'Paint', notes: 'twice', column: 'todo', position: 0, assignee: null, author: red.user,
    created: made.created, changed: made.created,
  });
  await board.change(red.team, made.id, { notes: 'once', assignee: red.user });
  const [found] = await board.list(red.team);
  assert.deepEqual([found.title, found.notes, found.assignee], ['Paint', 'once', red.user]);
  await board.remove(red.team, made.id);
  assert.deepEqual(await board.list(red.team), []);
});

test('tasks move within a column, up and down', async () => {
  const { a, c } = await fill(red, 'a', 'b', 'c');
  await board.change(red.team, c, { position: 0 });
  assert.equal(await titles(red, 'todo'), 'c a b');
  await board.change(red.team, c, { position: 1 });
  assert.equal(await titles(red, 'todo'), 'a c b');
  await board.change(red.team, a, { position: 99 });
  assert.equal(await titles(red, 'todo'), 'c b a');
});

test('tasks move to other columns, to their end or to a place', async () => {
  const { a, b, c } = await fill(red, 'a', 'b', 'c');
  await board.change(red.team, a, { column: 'doing' });
  await board.change(red.team, b, { column: 'doing' });
  await board.change(red.team, c, { column: 'doing', position: 1 });
  assert.equal(await titles(red, 'doing'), 'a c b');
  assert.equal(await titles(red, 'todo'), '');
  assert.deepEqual((await board.list(red.team)).map((task) => task.position), [0, 1, 2]);
});

test('positions stay without gaps', async () => {
  const { b } = await fill(red, 'a', 'b', 'c');
  await board.remove(red.team, b);
  assert.deepEqual((await board.list(red.team)).map((task) => task.position), [0, 1]);
});

test('one team never reaches the tasks of another', async () => {
  const { secret } = await fill(red, 'secret');
  await fill(blue, 'own');
  assert.equal(await titles(blue, 'todo'), 'own');
  await assert.rejects(board.change(blue.team, secret, { title: 'mine' }), refused(404));
  await assert.rejects(board.remove(blue.team, secret), refused(404));
  await assert.rejects(board.change(red.team, secret, { assignee: blue.user }), refused(400));
  assert.equal(await titles(red, 'todo'), 'secret');
});

test('wrong fields are refused and change nothing', async () => {
  const { a } = await fill(red, 'a');
  for (const input of [
    { title: ' ' }, { title: 'x'.repeat(201) }, { notes: 7 }, { notes: 'x'.repeat(4_001) }, { column: 'later' },
    { position: -1 }, { position: 1.5 }, { assignee: 7 },
  ]) {
    await assert.rejects(board.change(red.team, a, input), refused(400), JSON.stringify(input));
  }
  await assert.rejects(board.create(red.team, red.user, {}), refused(400));
  assert.equal(await titles(red, 'todo'), 'a');
});

test('tasks that are added at once get a position each', async () => {
  await Promise.all(['a', 'b', 'c', 'd'].map((title) => fill(red, title)));
  assert.deepEqual((await board.list(red.team)).map((task) => task.position), [0, 1, 2, 3]);
});

test('a change takes no other fields than the known ones', async () => {
  const { a } = await fill(red, 'a');
  const { b } = await fill(red, 'b');
  await board.change(red.team, a, { title: 'c', id: b, author: blue.user, team: blue.team });
  assert.equal(await titles(red, 'todo'), 'c b');
});
