import { eq, lte } from "drizzle-orm";
import { db, transaction } from "~/db/client.server";
import { jobSchedule } from "~/db/schema/system";
// starter:begin teams
import { type TeamJob, teamTasks } from "~/teams/jobs.server";
// starter:end teams
import { report } from "./errors.server";
import { withOwnRegion } from "./region.server";

export type Job = {
  everyMinutes: number;
  default?: (now: Date) => Promise<unknown>;
  // starter:begin teams
  perTeam?: TeamJob;
  // starter:end teams
  /** The job combines the records of several customers on purpose. */
  shared?: boolean;
};

/** A part of a job with its own transaction and schedule. */
export type Task = { name: string; run: (now: Date) => Promise<unknown> };

const files = import.meta.glob<Job>("../jobs/*.ts", { eager: true });

export const jobs: Record<string, Job> = Object.fromEntries(
  Object.entries(files).map(([path, job]) => [path.slice("../jobs/".length, -".ts".length), job]),
);

async function tasksOf(name: string, job: Job, _dueAt?: Date): Promise<Task[]> {
  const tasks = job.default ? [{ name, run: job.default }] : [];
  // starter:begin teams
  if (job.perTeam) tasks.push(...(await teamTasks(name, job.perTeam, _dueAt)));
  // starter:end teams
  return tasks;
}

const execute = (task: Task, now: Date) => withOwnRegion(() => transaction(() => task.run(now)));

/** Runs `app/jobs/NAME.ts` whether or not it is due. A failure is thrown after the other tasks have run. */
export async function runJob(name: string, now = new Date()): Promise<void> {
  if (!jobs[name]) throw new Error(`There is no app/jobs/${name}.ts.`);
  const errors: unknown[] = [];
  for (const task of await tasksOf(name, jobs[name])) await execute(task, now).catch((error) => errors.push(error));
  if (errors.length > 0) throw errors.length === 1 ? errors[0] : new AggregateError(errors);
}

/** Runs each due task. One that fails is rolled back, and tried again within five minutes. */
export async function runDueJobs(now = new Date(), all = jobs): Promise<void> {
  const after = (minutes: number) => ({ nextRunAt: new Date(now.getTime() + minutes * 60_000) });
  for (const [name, job] of Object.entries(all)) {
    for (const task of await tasksOf(name, job, now)) {
      await transaction(async () => {
        // The row stays locked until the task ends, so a second worker cannot run it too.
        const claimed = await db
          .insert(jobSchedule)
          .values({ name: task.name, ...after(job.everyMinutes) })
          .onConflictDoUpdate({
            target: jobSchedule.name,
            set: after(job.everyMinutes),
            setWhere: lte(jobSchedule.nextRunAt, now),
          })
          .returning();
        if (claimed.length === 0) return;
        try {
          await execute(task, now);
        } catch (error) {
          report(error, `Job ${task.name}`);
          await db
            .update(jobSchedule)
            .set(after(Math.min(job.everyMinutes, 5)))
            .where(eq(jobSchedule.name, task.name));
        }
      });
    }
  }
}
