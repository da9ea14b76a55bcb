import { index, integer, pgTable, text } from "drizzle-orm/pg-core";
import { instant, record } from "../columns";

export const outbox = pgTable(
  "outbox",
  {
    ...record(),
    to: text().notNull(),
    subject: text().notNull(),
    text: text().notNull(),
    status: text({ enum: ["queued", "sent", "failed"] })
      .notNull()
      .default("queued"),
    attempts: integer().notNull().default(0),
    nextAttemptAt: instant().notNull().defaultNow(),
    lastError: text(),
  },
  (t) => [index().on(t.status, t.nextAttemptAt)],
);

export const rateLimits = pgTable("rate_limits", {
  key: text().primaryKey(),
  count: integer().notNull(),
  expiresAt: instant().notNull(),
});

export const jobSchedule = pgTable("job_schedule", {
  name: text().primaryKey(),
  nextRunAt: instant().notNull(),
});

export const numberCounters = pgTable("number_counters", {
  key: text().primaryKey(),
  last: integer().notNull(),
});
