import { sync } from "~/billing/sync.server";
import type { TeamScope } from "~/kit.server";
import { env } from "~/lib/env.server";

export const everyMinutes = 24 * 60;

/** Makes up for webhooks that never arrived. */
export async function perTeam(c: TeamScope): Promise<void> {
  if (env.STRIPE_SECRET_KEY) await sync(c.team.id);
}
