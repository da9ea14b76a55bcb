import { index, pgTable } from "drizzle-orm/pg-core";
import { type Columns, type Constraints, record, ref } from "./columns";
import { users } from "./schema/accounts";

const base = () => ({ ...record(), userId: ref(users) });

/** A table whose rows belong to a user. It has `id`, `createdAt` and `userId`. */
export function userTable<N extends string, C extends Columns>(
  name: N,
  columns: C,
  constraints?: Constraints<ReturnType<typeof base> & C>,
) {
  return pgTable(name, { ...base(), ...columns }, (t) => [
    index(`${name}_user_index`).on(t.userId),
    ...(constraints?.(t) ?? []),
  ]);
}
