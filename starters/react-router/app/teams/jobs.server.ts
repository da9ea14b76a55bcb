import { eq, isNull, lte, or, sql } from "drizzle-orm";
import { db } from "~/db/client.server";
import { jobSchedule } from "~/db/schema/system";
import { teams } from "~/db/schema/teams";
import type { Task } from "~/lib/jobs.server";
import { findTeam } from "./members.server";
import { type TeamScope, teamScope } from "./scope.server";

export type TeamJob = (c: TeamScope, now: Date) => Promise<unknown>;

// The others are still due in the worker's next round, so one job cannot hold up the rest for long.
const TEAMS_PER_ROUND = 500;

/** A task for each team, or for each that is due. */
export async function teamTasks(job: string, work: TeamJob, dueAt?: Date): Promise<Task[]> {
  const name = sql<string>`${job}::text || ':' || ${teams.id}`;
  const all = db
    .select({ id: teams.id, name })
    .from(teams)
    .leftJoin(jobSchedule, eq(jobSchedule.name, name))
    .orderBy(sql`${jobSchedule.nextRunAt} nulls first`, teams.createdAt);
  const rows = await (dueAt
    ? all.where(or(isNull(jobSchedule.name), lte(jobSchedule.nextRunAt, dueAt))).limit(TEAMS_PER_ROUND)
    : all);
  return rows.map(({ id, name }) => ({
    name,
    async run(now) {
      const team = await findTeam(id);
      if (team) await work(await teamScope(team), now);
    },
  }));
}
