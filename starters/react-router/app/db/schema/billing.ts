import { text, unique } from "drizzle-orm/pg-core";
import { instant } from "../columns";
import { teamTable } from "../team-table";

/** A team's Stripe customer, and its subscription as `sync` last saw it. */
export const stripeSubscriptions = teamTable(
  "stripe_subscriptions",
  {
    customerId: text().unique(),
    /** Stripe's status, or null without a subscription. */
    status: text(),
    priceId: text(),
    plan: text(),
    renewsAt: instant(),
    endsAt: instant(),
  },
  (t) => [unique().on(t.teamId)],
);
