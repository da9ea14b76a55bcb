import { boolean, index, pgTable, text } from "drizzle-orm/pg-core";
import { instant, record, ref, secret } from "../columns";

// Better Auth reads and writes these four tables, and prescribes their columns.
const base = () => ({ ...record(), updatedAt: instant().notNull().defaultNow() });

export const users = pgTable("users", {
  ...base(),
  name: text().notNull(),
  email: text().notNull().unique(),
  emailVerified: boolean().notNull().default(false),
  image: text(),
});

export const sessions = pgTable(
  "auth_sessions",
  {
    ...base(),
    userId: ref(users),
    token: text().notNull().unique(),
    expiresAt: instant().notNull(),
    ipAddress: text(),
    userAgent: text(),
  },
  (t) => [index().on(t.userId)],
);

export const accounts = pgTable(
  "auth_accounts",
  {
    ...base(),
    userId: ref(users),
    accountId: text().notNull(),
    providerId: text().notNull(),
    password: text(),
    accessToken: text(),
    accessTokenExpiresAt: instant(),
    refreshToken: text(),
    refreshTokenExpiresAt: instant(),
    idToken: text(),
    scope: text(),
  },
  (t) => [index().on(t.userId)],
);

export const verifications = pgTable(
  "auth_verifications",
  {
    ...base(),
    identifier: text().notNull(),
    value: text().notNull(),
    expiresAt: instant().notNull(),
  },
  (t) => [index().on(t.identifier)],
);

/** The address that a user has been asked to confirm: their first one, or a new one. */
export const emailConfirmations = pgTable("email_confirmations", {
  ...record(),
  userId: ref(users),
  email: text().notNull(),
  token: secret(),
  next: text().notNull().default("/"),
  expiresAt: instant().notNull(),
});

export type User = Pick<typeof users.$inferSelect, "id" | "email" | "name" | "emailVerified">;
