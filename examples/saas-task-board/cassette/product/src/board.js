// The tasks of a team. Every function takes the team first, and every query names it.
import { HttpError } from './http.js';

export const COLUMNS = ['todo', 'doing', 'done'];
const MAX_TASKS = 2_000;
const MAX_TITLE = 200;
const MAX_NOTES = 4_000;
const SHOWN = 'id, title, notes, "column", position, assignee, author, created, changed';

export function createBoard({ database }) {
  // The changes of one team wait for each other, so that positions stay without gaps.
  function changing(team, work) {
    return database.transaction(async (query) => {
      await query('SELECT FROM teams WHERE id = $1 FOR NO KEY UPDATE', team);
      return work(query);
    });
  }

  return {
    /** By column, and within it from top to bottom. */
    list(team) {
      return database.query(
        `SELECT ${SHOWN} FROM tasks WHERE team = $1 ORDER BY array_position($2, "column"), position`, team, COLUMNS);
    },

    async create(team, author, input) {
      const fields = checked(input);
      if (!fields.title) throw new HttpError(400, 'Please give a title.');
      return changing(team, async (query) => {
        const [{ count }] = await query('SELECT count(*)::int FROM tasks WHERE team = $1', team);
        if (count >= MAX_TASKS) throw new HttpError(409, `A board has at most ${MAX_TASKS} tasks.`);
        const [task] = await query(
          `INSERT INTO tasks (team, author, title, position) VALUES ($1, $2, $3, $4) RETURNING ${SHOWN}`,
          team, author, fields.title, count);
        return update(query, team, task, { position: count, ...fields });
      });
    },

    async change(team, id, input) {
      const fields = checked(input);
      return changing(team, async (query) => update(query, team, await find(query, team, id), fields));
    },

    remove(team, id) {
      return changing(team, async (query) => {
        const task = await find(query, team, id);
        await query('DELETE FROM tasks WHERE team = $1 AND id = $2', team, task.id);
        await number(query, team, await others(query, team, task.column, task));
      });
    },
  };
}

async function find(query, team, id) {
  const [task] = await query(`SELECT ${SHOWN} FROM tasks WHERE team = $1 AND id::text = $2`, team, id);
  if (!task) throw new HttpError(404, 'There is no such task.');
  return task;
}

// `position` counts in the column as it is without the task. A task that changes its column without one goes to the end.
async function update(query, team, task, fields) {
  const { title, notes, assignee, column } = { ...task, ...fields };
  if (assignee !== null && (await query('SELECT FROM users WHERE team = $1 AND id::text = $2', team, assignee)).length === 0) {
    throw new HttpError(400, 'That is no member of the team.');
  }
  await query(
    'UPDATE tasks SET title = $3, notes = $4, assignee = $5, "column" = $6, changed = now() WHERE team = $1 AND id = $2',
    team, task.id, title, notes, assignee, column);
  const ids = await others(query, team, column, task);
  ids.splice(fields.position ?? (column === task.column ? task.position : ids.length), 0, task.id);
  await number(query, team, ids);
  if (column !== task.column) await number(query, team, await others(query, team, task.column, task));
  return find(query, team, task.id);
}

async function others(query, team, column, task) {
  const rows = await query('SELECT id FROM tasks WHERE team = $1 AND "column" = $2 AND id <> $3 ORDER BY position', team, column, task.id);
  return rows.map((row) => row.id);
}

function number(query, team, ids) {
  return query('UPDATE tasks SET position = array_position($2::uuid[], id) - 1 WHERE team = $1 AND id = ANY ($2)', team, ids);
}

// The fields that were given, each of the right kind; others are ignored.
function checked(input) {
  const fields = {};
  if (input.title !== undefined) {
    fields.title = typeof input.title === 'string' ? input.title.trim() : '';
    if (!fields.title) throw new HttpError(400, 'Please give a title.');
    if (fields.title.length > MAX_TITLE) throw new HttpError(400, `A title has at most ${MAX_TITLE} characters.`);
  }
  if (input.notes !== undefined) {
    if (typeof input.notes !== 'string') throw new HttpError(400, 'Notes are a text.');
    if (input.notes.length > MAX_NOTES) throw new HttpError(400, `Notes have at most ${MAX_NOTES} characters.`);
    fields.notes = input.notes;
  }
  if (input.column !== undefined) {
    if (!COLUMNS.includes(input.column)) throw new HttpError(400, `A column is one of ${COLUMNS.join(', ')}.`);
    fields.column = input.column;
  }
  if (input.position !== undefined) {
    if (!Number.isInteger(input.position) || input.position < 0) {
      throw new HttpError(400, 'A position is a whole number from 0.');
    }
    fields.position = input.position;
  }
  if (input.assignee !== undefined) {
    if (input.assignee !== null && typeof input.assignee !== 'string') {
      throw new HttpError(400, 'An assignee is the id of a member, or null.');
    }
    fields.assignee = input.assignee;
  }
  return fields;
}
