import { eq, sql } from "drizzle-orm";
import { autocommit } from "~/db/client.server";
import { rateLimits } from "~/db/schema/system";
import { Invalid } from "./form.server";

/** Counts an attempt, and rejects the form with 429 after `max` of them in 15 minutes. */
export async function limit(key: string, max: number): Promise<void> {
  const expired = sql`${rateLimits.expiresAt} < now()`;
  const [{ count }] = await autocommit
    .insert(rateLimits)
    .values({ key, count: 1, expiresAt: sql`now() + interval '15 minutes'` })
    .onConflictDoUpdate({
      target: rateLimits.key,
      set: {
        count: sql`case when ${expired} then 1 else ${rateLimits.count} + 1 end`,
        expiresAt: sql`case when ${expired} then excluded.expires_at else ${rateLimits.expiresAt} end`,
      },
    })
    .returning();
  if (count > max) throw new Invalid({ "": "Too many attempts. Try again in 15 minutes." }, 429);
}

/** Takes back an attempt that succeeded. Counting first keeps parallel guesses within the limit. */
export async function refund(key: string): Promise<void> {
  await autocommit
    .update(rateLimits)
    .set({ count: sql`${rateLimits.count} - 1` })
    .where(eq(rateLimits.key, key));
}

export async function clearLimit(key: string): Promise<void> {
  await autocommit.delete(rateLimits).where(eq(rateLimits.key, key));
}
