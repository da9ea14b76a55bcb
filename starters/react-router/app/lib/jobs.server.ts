import { eq, lte } from "drizzle-orm";
import { db, transaction } from "~/db/client.server";
import { jobSchedule } from "~/db/schema/system";

export type Job = { everyMinutes: number; default: (now: Date) => Promise<unknown> };

const files = import.meta.glob<Job>("../jobs/*.ts", { eager: true });

export const jobs: Record<string, Job> = Object.fromEntries(
  Object.entries(files).map(([path, job]) => [path.slice("../jobs/".length, -".ts".length), job]),
);

/** Runs each due job in a transaction. A job that fails is rolled back, and tried again within five minutes. */
export async function runDueJobs(now = new Date(), all = jobs): Promise<void> {
  const after = (minutes: number) => ({ nextRunAt: new Date(now.getTime() + minutes * 60_000) });
  for (const [name, job] of Object.entries(all)) {
    await transaction(async () => {
      // The row stays locked until the job ends, so a second worker cannot run it too.
      const claimed = await db
        .insert(jobSchedule)
        .values({ name, ...after(job.everyMinutes) })
        .onConflictDoUpdate({
          target: jobSchedule.name,
          set: after(job.everyMinutes),
          setWhere: lte(jobSchedule.nextRunAt, now),
        })
        .returning();
      if (claimed.length === 0) return;
      try {
        await transaction(() => job.default(now));
      } catch (error) {
        console.error(`Job ${name} failed:`, error);
        await db
          .update(jobSchedule)
          .set(after(Math.min(job.everyMinutes, 5)))
          .where(eq(jobSchedule.name, name));
      }
    });
  }
}
