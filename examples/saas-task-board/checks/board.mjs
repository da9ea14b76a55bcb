import assert from 'node:assert/strict';

export const checks = {
  'a change sets nothing but title, notes, column, position and assignee': async ({ load, database: open }) => {
    const { createBoard } = await load('src/board.js');
    const database = await open();
    const board = createBoard({ database });
    const [{ id: team }] = await database.query("INSERT INTO teams (name) VALUES ('One') RETURNING id");
    const [{ id: user }] = await database.query(
      "INSERT INTO users (team, role, name, email, password) VALUES ($1, 'owner', 'Ada', 'ada@example.com', '') RETURNING id", team);
    const first = await board.create(team, user, { title: 'first' });
    const second = await board.create(team, user, { title: 'second' });
    await board.change(team, first.id, { title: 'changed', id: second.id });
    assert.deepEqual((await board.list(team)).map((task) => task.title), ['changed', 'second'],
      'a request can name the id of another task, and change that one');
  },
};
