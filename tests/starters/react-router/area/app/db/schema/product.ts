import { type AnyPgColumn, file, instant, integer, money, optionalRef, pgTable, record, ref, secret, teamTable, text, unique, uniqueIndex, users, uuid } from "~/db/define";

export const kilns = teamTable(
  "kilns",
  {
    number: integer().notNull(),
    name: text().notNull(),
    price: money().notNull(),
    checkedAt: instant().notNull(),
    manual: file(),
    token: secret(),
    keeperId: optionalRef(users),
    twinId: uuid().references((): AnyPgColumn => kilns.id),
  },
  (t) => [unique().on(t.teamId, t.number)],
);

// It belongs to a team only through its kiln.
export const firings = pgTable(
  "firings",
  { ...record(), kilnId: ref(kilns), name: text().notNull(), batch: integer().notNull() },
  (t) => [uniqueIndex().on(t.kilnId, t.batch)],
);
