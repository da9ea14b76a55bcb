import { index, pgTable, text, unique } from "drizzle-orm/pg-core";
import { roles } from "../../teams/roles";
import { instant, record, ref, secret } from "../columns";
import { users } from "./accounts";

export const teams = pgTable("teams", {
  ...record(),
  name: text().notNull(),
  timeZone: text().notNull().default("UTC"),
  currency: text().notNull().default("USD"),
});

export const memberships = pgTable(
  "memberships",
  {
    ...record(),
    teamId: ref(teams),
    userId: ref(users),
    role: text({ enum: roles }).notNull(),
  },
  (t) => [unique().on(t.teamId, t.userId), index().on(t.userId)],
);

export const invitations = pgTable(
  "invitations",
  {
    ...record(),
    teamId: ref(teams),
    senderId: ref(users),
    email: text().notNull(),
    role: text({ enum: roles }).notNull(),
    token: secret(),
    expiresAt: instant().notNull(),
  },
  (t) => [unique().on(t.teamId, t.email)],
);
