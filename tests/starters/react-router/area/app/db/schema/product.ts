import { file, instant, integer, money, pgTable, record, ref, secret, teamTable, text, unique } from "~/db/define";

export const kilns = teamTable(
  "kilns",
  {
    number: integer().notNull(),
    name: text().notNull(),
    price: money().notNull(),
    checkedAt: instant().notNull(),
    manual: file(),
    token: secret(),
  },
  (t) => [unique().on(t.teamId, t.number)],
);

// It belongs to a team only through its kiln.
export const firings = pgTable("firings", { ...record(), kilnId: ref(kilns), name: text().notNull() });
