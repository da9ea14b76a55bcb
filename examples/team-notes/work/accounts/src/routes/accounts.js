import { randomBytes, scrypt, timingSafeEqual } from 'node:crypto';
import { promisify } from 'node:util';
import { field, refuse } from '../requests.js';
import { openSession, signedIn } from '../sessions.js';

const emailOf = (body) => field(body, 'email').toLowerCase();
const hashed = async (password, salt) => `${salt}:${(await promisify(scrypt)(password, salt, 32)).toString('hex')}`;

export default function accounts(app, db) {
  // `teamSql` gives the team's id from $1. One statement, so that a refused sign-up leaves no team.
  async function addUser(body, role, teamSql, value) {
    const password = await hashed(field(body, 'password', 10), randomBytes(16).toString('hex'));
    const sql = `WITH its AS (${teamSql}) INSERT INTO users (team, role, email, password) SELECT id, $2, $3, $4 FROM its RETURNING id, team`;
    const [user] = await db.rows(sql, value, role, emailOf(body), password).catch((error) => {
      if (error.constraint === 'users_email_key') refuse(409, 'that address has an account');
      throw error;
    });
    return user;
  }

  async function signIn(response, { id, team }) {
    response.cookie('session', await openSession(db, { id }), { httpOnly: true, sameSite: 'lax' }).json({ id, team });
  }

  app.post('/api/sign-up', async ({ body }, response) => {
    await signIn(response, await addUser(body, 'owner', 'INSERT INTO teams (name) VALUES ($1) RETURNING id', field(body, 'team')));
  });

  app.post('/api/sign-in', async ({ body }, response) => {
    const [user] = await db.rows('SELECT * FROM users WHERE email = $1', emailOf(body));
    const given = await hashed(field(body, 'password'), user?.password.split(':')[0] ?? '');
    if (!user || !timingSafeEqual(Buffer.from(given), Buffer.from(user.password))) refuse(401, 'wrong address or password');
    await signIn(response, user);
  });

  app.get('/api/me', async (request, response) => response.json(await signedIn(db, request)));

  app.post('/api/members', async (request, response) => {
    const { team } = await signedIn(db, request, 'owner');
    response.status(201).json(await addUser(request.body, 'member', 'SELECT $1::uuid AS id', team));
  });
}
