// node src/seed.js: two teams for previews and tests. Their password is public, so a database that has a team is left alone.
import { createAccounts } from './accounts.js';
import { createBoard } from './board.js';
import { openDatabase } from './database.js';

const PASSWORD = 'try the board';
const TEAMS = [
  { team: 'Engines', name: 'Ada', email: 'ada@example.com', tasks: [
    { column: 'todo', title: 'Order brass', notes: 'For the wheels of the mill.' },
    { column: 'todo', title: 'Check the carry' },
    { column: 'doing', title: 'Write note G', notes: 'Bernoulli numbers, step by step.' },
    { column: 'done', title: 'Translate the memoir' },
  ] },
  { team: 'Compilers', name: 'Grace', email: 'grace@example.com', tasks: [
    { column: 'todo', title: 'Name the language' },
    { column: 'doing', title: 'Link the subroutines' },
    { column: 'done', title: 'Find the moth', notes: 'Relay 70, panel F.' },
  ] },
];

const database = await openDatabase();
if ((await database.query('SELECT FROM teams LIMIT 1')).length === 0) {
  const accounts = createAccounts({ database });
  const board = createBoard({ database });
  await Promise.all(TEAMS.map(async ({ tasks, ...owner }) => {
    const { id, team } = await accounts.signUp({ ...owner, password: PASSWORD });
    for (const task of tasks) await board.create(team, id, { ...task, assignee: task.column === 'todo' ? null : id });
  }));
}
await database.close();
