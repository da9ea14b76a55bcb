// For tests: the tables of the product in a new schema of a real PostgreSQL.
import { randomBytes, randomUUID } from 'node:crypto';
import { openDatabase } from '../../src/database.js';

/** What openDatabase gives, with its `schema` and drop(). */
export async function emptyDatabase() {
  const schema = `test_${randomBytes(8).toString('hex')}`;
  const database = await openDatabase({ schema });
  async function drop() {
    await database.query(`DROP SCHEMA ${schema} CASCADE`);
    await database.close();
  }
  return { ...database, schema, drop };
}

/** The ids of a new team and of its owner, who cannot sign in. */
export async function addTeam(database) {
  const [team, user] = [randomUUID(), randomUUID()];
  await database.query("INSERT INTO teams (id, name) VALUES ($1, 'Team')", team);
  await database.query("INSERT INTO users (id, team, role, name, email, password) VALUES ($1, $2, 'owner', 'Ada', $3, '')",
    user, team, `${user}@example.com`);
  return { team, user };
}
