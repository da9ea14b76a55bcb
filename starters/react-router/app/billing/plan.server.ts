import { and, eq, exists, inArray, type SQL } from "drizzle-orm";
import type { PgColumn } from "drizzle-orm/pg-core";
import { db } from "~/db/client.server";
import { stripeSubscriptions as subscriptions } from "~/db/schema/billing";

// A team keeps its plan while Stripe retries a failed payment.
const paying = ["active", "trialing", "past_due"];

/** The SQL behind `c.team.isPaid`, for queries across teams. */
export function isPaid(teamId: PgColumn): SQL<boolean> {
  const current = and(eq(subscriptions.teamId, teamId), inArray(subscriptions.status, paying));
  return exists(db.select({ id: subscriptions.id }).from(subscriptions).where(current)).mapWith(Boolean);
}

/** Sets the plan without Stripe, for development and tests. */
export async function setPlan(teamId: string, paid: boolean): Promise<void> {
  await db.delete(subscriptions).where(eq(subscriptions.teamId, teamId));
  if (paid)
    await db
      .insert(subscriptions)
      .values({ teamId, stripeId: `local_${teamId}`, status: "active", eventAt: new Date() });
}
