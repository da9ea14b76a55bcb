import { recoverCustomers, refreshCustomer } from "~/billing/customer.server";
import { sync } from "~/billing/sync.server";
import type { TeamScope } from "~/kit.server";
import { env } from "~/lib/env.server";
import { report } from "~/lib/errors.server";

export const everyMinutes = 24 * 60;
export const shared = true;

export default async function recover(): Promise<void> {
  if (env.STRIPE_SECRET_KEY) await recoverCustomers();
}

/** Makes up for webhooks that never arrived. */
export async function perTeam(c: TeamScope): Promise<void> {
  if (!env.STRIPE_SECRET_KEY) return;
  await sync(c.team.id);
  // A failure here must not roll the plan back.
  await refreshCustomer(c.team.id).catch((error) => report(error, "Stripe"));
}
