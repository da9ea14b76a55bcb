import { and, eq, exists, inArray, type SQL } from "drizzle-orm";
import type { PgColumn } from "drizzle-orm/pg-core";
import { db } from "~/db/client.server";
import { stripeSubscriptions as subscriptions } from "~/db/schema/billing";
import { invalid } from "~/lib/form.server";
import { humanize } from "~/ui/format";
import { PAYING, type Plan, paidPlans } from "./plans";

/** The SQL behind `c.team.isPaid`, for queries across teams. */
export function isPaid(teamId: PgColumn): SQL<boolean> {
  const current = and(eq(subscriptions.teamId, teamId), inArray(subscriptions.status, PAYING));
  return exists(db.select({ id: subscriptions.id }).from(subscriptions).where(current)).mapWith(Boolean);
}

/** Why the plan does not allow one more than `used`, or "". */
export function refusal(plan: Plan, name: string, used: number): string {
  const limit = plan.limits?.[name] ?? Infinity;
  if (used < limit) return "";
  return `The ${plan.name} plan's limit for ${humanize(name).toLowerCase()} is ${limit}. An owner can upgrade under Billing.`;
}

/** Rejects the form unless the plan allows one more than `used`. */
export function checkLimit(plan: Plan, name: string, used: number): void {
  const reason = refusal(plan, name, used);
  if (reason) invalid(reason);
}

/** Sets the plan without Stripe, for development and tests. `true` is the first paid plan, and `false` the free one. */
export async function setPlan(teamId: string, wanted: boolean | string): Promise<void> {
  const plan = paidPlans().find(({ name }) => wanted === true || name === wanted);
  if (wanted && !plan) throw new Error(`app/product.ts has no such paid plan: ${wanted}`);
  const set = { status: plan ? "active" : null, plan: plan?.name ?? null };
  await db
    .insert(subscriptions)
    .values({ teamId, ...set })
    .onConflictDoUpdate({ target: subscriptions.teamId, set });
}
