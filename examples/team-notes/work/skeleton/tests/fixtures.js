import { once } from 'node:events';
import { createApp } from '../src/app.js';
import { connect } from '../src/database.js';
import { openSession } from '../src/sessions.js';

// Starts the product, which ends with the process. A client is a function (method, path, body) that keeps its cookie.
export async function serve(db = connect()) {
  const server = (await createApp(db)).listen(0, '127.0.0.1').unref();
  server.on('connection', (socket) => socket.unref());
  await once(server, 'listening');

  const client = (cookie = '') => async (method, path, body) => {
    const headers = { cookie, 'content-type': 'application/json' };
    const answer = await fetch(`http://127.0.0.1:${server.address().port}${path}`, { method, headers, body: JSON.stringify(body) });
    cookie = answer.headers.get('set-cookie')?.split(';')[0] ?? cookie;
    return { status: answer.status, json: await answer.json().catch(() => null) };
  };

  // A signed-in user, by default of a new team.
  async function user(role = 'owner', team = undefined) {
    team ??= (await db.rows("INSERT INTO teams (name) VALUES ('Testers') RETURNING id"))[0].id;
    const [row] = await db.rows("INSERT INTO users (team, role, email, password) VALUES ($1, $2, gen_random_uuid(), '') RETURNING id", team, role);
    const cookie = `session=${await openSession(db, row)}`;
    return Object.assign(client(cookie), { team, cookie });
  }
  return { client, user };
}
