import { randomUUID } from "node:crypto";
import { sql } from "drizzle-orm";
import { db } from "~/db/client.server";
import { users } from "~/db/schema/accounts";
import { TEAM } from "~/site";
import { findTeams, isLastOwner, membersOf, setRole } from "./members.server";

export async function obstaclesToLeaving(userId: string): Promise<string[]> {
  const obstacles: string[] = [];
  for (const { id, name } of await findTeams(userId)) {
    if (isLastOwner(await membersOf(id), userId))
      obstacles.push(
        `You are the only owner of ${name}. First make someone else an owner, or delete the ${TEAM} in its settings.`,
      );
  }
  return obstacles;
}

/** Prepares the deletion of a user. Their work in teams would be deleted too, so it passes to an anonymous user. */
export async function leaveAllTeams(userId: string): Promise<void> {
  for (const { id } of await findTeams(userId)) await setRole(id, userId, null);
  const { rows } = await db.execute<{ table: string; column: string }>(sql`
    with recursive of_teams(id) as (
      select 'teams'::regclass::oid
      union select conrelid from pg_constraint join of_teams on id = confrelid where conrelid <> 'users'::regclass)
    select relname as table, attname as column
    from pg_constraint join of_teams on id = conrelid join pg_class on pg_class.oid = conrelid
      join pg_attribute on (attrelid, attnum) = (conrelid, conkey[1])
    where confrelid = 'users'::regclass and confdeltype <> 'n'`);
  const [heir] = await db
    .insert(users)
    .values({ name: "Deleted user", email: `${randomUUID().slice(-12)}@deleted.invalid` })
    .returning();
  for (const row of rows) {
    const column = sql.identifier(row.column);
    await db.execute(sql`update ${sql.identifier(row.table)} set ${column} = ${heir.id} where ${column} = ${userId}`);
  }
}
