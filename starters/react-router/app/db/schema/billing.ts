import { pgTable, text } from "drizzle-orm/pg-core";
import { instant } from "../columns";
import { teamTable } from "../team-table";

export const stripeSubscriptions = teamTable("stripe_subscriptions", {
  stripeId: text().notNull().unique(),
  customerId: text(),
  status: text().notNull(),
  /** When Stripe created the event that `status` comes from. */
  eventAt: instant().notNull(),
});

export const stripeEvents = pgTable("stripe_events", { id: text().primaryKey() });
