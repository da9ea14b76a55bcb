// Teams, their members, and sessions.
import { createHash, randomBytes } from 'node:crypto';
import { HttpError } from './http.js';
import { MAX_LENGTH, MIN_LENGTH, hashPassword, verifyPassword } from './passwords.js';

const SESSION_MS = 12 * 3_600_000;
const MAX_MEMBERS = 200;
const EMAIL = /^[^\s@]+@[^\s@]+\.[^\s@]+$/;

export function createAccounts({ database, clock = Date.now }) {
  let nobody = null;

  // `teamOf(query)` gives the id of the team, in the transaction that adds the user.
  async function addUser(input, role, teamOf) {
    const email = emailOf(input.email);
    const name = textOf(input.name, 'name', 80);
    const hash = await hashPassword(passwordOf(input.password));
    return database.transaction(async (query) => {
      const [user] = await query(
        'INSERT INTO users (team, role, name, email, password) VALUES ($1, $2, $3, $4, $5) ON CONFLICT (email) DO NOTHING RETURNING *',
        await teamOf(query), role, name, email, hash);
      if (!user) throw new HttpError(409, 'That address has an account.');
      return user;
    });
  }

  return {
    /** A new team and its owner. */
    async signUp(input) {
      const name = textOf(input.team, 'team', 80);
      return addUser(input, 'owner', async (query) => (await query('INSERT INTO teams (name) VALUES ($1) RETURNING id', name))[0].id);
    },

    async addMember({ user, team }, input) {
      if (user.role !== 'owner') throw new HttpError(403, 'Only owners add members.');
      return addUser(input, 'member', async (query) => {
        await query('SELECT FROM teams WHERE id = $1 FOR NO KEY UPDATE', team.id);
        const [{ count }] = await query('SELECT count(*)::int FROM users WHERE team = $1', team.id);
        if (count >= MAX_MEMBERS) throw new HttpError(409, `A team has at most ${MAX_MEMBERS} members.`);
        return team.id;
      });
    },

    async signIn(input) {
      const [user] = await database.query('SELECT * FROM users WHERE email = $1', String(input.email ?? '').trim().toLowerCase());
      const password = String(input.password ?? '').slice(0, MAX_LENGTH + 1);
      // An unknown address takes as long as a wrong password.
      const right = await verifyPassword(password, user?.password ?? (await (nobody ??= hashPassword(randomBytes(16).toString('hex')))));
      if (!user || !right) throw new HttpError(401, 'The address or the password is wrong.');
      return user;
    },

    /** Opens a session. Only the hash of its token is kept. */
    async open(user) {
      const token = randomBytes(32).toString('base64url');
      await database.query('DELETE FROM sessions WHERE ends <= $1', new Date(clock()));
      await database.query('INSERT INTO sessions (token_hash, member, csrf, ends) VALUES ($1, $2, $3, $4)',
        keyOf(token), user.id, randomBytes(24).toString('base64url'), new Date(clock() + SESSION_MS));
      return { token, maxAgeS: SESSION_MS / 1000 };
    },

    async close(token) {
      await database.query('DELETE FROM sessions WHERE token_hash = $1', keyOf(token));
    },

    /** {user, team, csrf} of a token that is good, else null. */
    async session(token) {
      const [found] = await database.query(
        `SELECT users.*, teams.name AS team_name, csrf
         FROM sessions JOIN users ON users.id = member JOIN teams ON teams.id = team
         WHERE token_hash = $1 AND ends > $2`, keyOf(token), new Date(clock()));
      return found ? { user: shown(found), team: { id: found.team, name: found.team_name }, csrf: found.csrf } : null;
    },

    async members(team) {
      return (await database.query('SELECT * FROM users WHERE team = $1 ORDER BY created', team)).map(shown);
    },
  };
}

/** What others may see of a user. */
export function shown({ id, name, email, role }) {
  return { id, name, email, role };
}

function keyOf(token) {
  return createHash('sha256').update(token).digest('hex');
}

function textOf(value, what, longest) {
  const text = typeof value === 'string' ? value.trim() : '';
  if (!text) throw new HttpError(400, `Please give a ${what}.`);
  if (text.length > longest) throw new HttpError(400, `The ${what} has at most ${longest} characters.`);
  return text;
}

function emailOf(value) {
  const email = textOf(value, 'e-mail address', 200).toLowerCase();
  if (!EMAIL.test(email)) throw new HttpError(400, 'That is no e-mail address.');
  return email;
}

function passwordOf(value) {
  const password = typeof value === 'string' ? value : '';
  if (password.length < MIN_LENGTH) throw new HttpError(400, `A password has at least ${MIN_LENGTH} characters.`);
  if (password.length > MAX_LENGTH) throw new HttpError(400, `A password has at most ${MAX_LENGTH} characters.`);
  return password;
}
