import { index, pgTable } from "drizzle-orm/pg-core";
import { type Columns, type Constraints, record, ref } from "./columns";
import { teams } from "./schema/teams";

const base = () => ({ ...record(), teamId: ref(teams) });

/** A table whose rows belong to a team. It has `id`, `createdAt` and `teamId`. */
export function teamTable<N extends string, C extends Columns>(
  name: N,
  columns: C,
  constraints?: Constraints<ReturnType<typeof base> & C>,
) {
  return pgTable(name, { ...base(), ...columns }, (t) => [
    index(`${name}_team_index`).on(t.teamId),
    ...(constraints?.(t) ?? []),
  ]);
}
