import { createHash, randomBytes } from 'node:crypto';
import { refuse } from './requests.js';

const hash = (token) => createHash('sha256').update(token).digest('hex');

// Gives the value of the cookie `session`.
export async function openSession(db, user) {
  const token = randomBytes(32).toString('hex');
  await db.rows('INSERT INTO sessions VALUES ($1, $2)', hash(token), user.id);
  return token;
}

export async function signedIn(db, request, role) {
  const token = request.headers.cookie?.match(/(?:^|; )session=(\w+)/)?.[1] ?? '';
  const [user] = await db.rows('SELECT id, team, role, email FROM sessions JOIN users ON id = holder WHERE hash = $1', hash(token));
  if (!user) refuse(401, 'sign in first');
  if (role && user.role !== role) refuse(403, `only the ${role} may do that`);
  return user;
}
