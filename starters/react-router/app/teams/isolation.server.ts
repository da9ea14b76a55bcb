import { sql } from "drizzle-orm";
import { db, transaction } from "~/db/client.server";

/** Limits the rest of the current transaction to one team's rows. See db/README.md. */
export async function enterTeam(teamId: string, userId = ""): Promise<void> {
  await db.execute(sql`select set_config('role', 'team_scope', true), set_config('app.team', ${teamId}, true),
    set_config('app.user_id', ${userId}, true)`);
}

/** Lets queries see all teams. This affects the whole transaction while it runs, so keep it out of `Promise.all`. */
export function acrossTeams<T>(work: () => PromiseLike<T>): Promise<T> {
  // After a failure, the rollback restores the role.
  return transaction(async () => {
    const { rows } = await db.execute(sql`select current_setting('role') as role`);
    await db.execute(sql`set local role none`);
    const result = await work();
    await db.execute(sql`select set_config('role', ${rows[0].role}, true)`);
    return result;
  });
}
