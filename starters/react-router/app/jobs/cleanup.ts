import { and, lt, ne } from "drizzle-orm";
import { emailConfirmations, sessions, verifications } from "~/db/schema/accounts";
import { jobSchedule, outbox, rateLimits } from "~/db/schema/system";
import { db } from "~/kit.server";

export const everyMinutes = 60;
export const shared = true;

export default async function cleanup(now: Date): Promise<void> {
  for (const table of [emailConfirmations, sessions, verifications, rateLimits])
    await db.delete(table).where(lt(table.expiresAt, now));
  const weekAgo = new Date(now.getTime() - 7 * 86_400_000);
  await db.delete(outbox).where(and(ne(outbox.status, "queued"), lt(outbox.createdAt, weekAgo)));
  await db.delete(jobSchedule).where(lt(jobSchedule.nextRunAt, weekAgo));
}
