import { and, desc, eq, getTableName, type SQL, sql } from "drizzle-orm";
import type { PgColumn, PgTable, PgUpdateSetSource } from "drizzle-orm/pg-core";
import { db, lock } from "~/db/client.server";
import { numberCounters } from "~/db/schema/system";
import { found, isUuid } from "./http.server";

export type Owned<K extends string = never> = PgTable & Record<K | "id" | "createdAt", PgColumn>;
type Row<T extends PgTable> = T["$inferSelect"];
type Query = { where?: SQL; orderBy?: PgColumn | SQL | (PgColumn | SQL)[] };

const PAGE_SIZE = 50;

/** The rows of the page that `?page=` names. */
export async function pageOf<R>(query: { limit(n: number): { offset(n: number): PromiseLike<R[]> } }, url?: URL) {
  const page = Number(url?.searchParams.get("page")?.match(/^[1-9]\d{0,6}$/)?.[0] ?? 1);
  const rows = await query.limit(PAGE_SIZE + 1).offset((page - 1) * PAGE_SIZE);
  return { rows: rows.slice(0, PAGE_SIZE), page, more: rows.length > PAGE_SIZE };
}

/** Queries that reach only the rows whose column `key` is `ownerId`. */
export function scope<K extends string>(key: K, ownerId: string, url?: URL) {
  const mine = (table: Owned<K>, ...conditions: (SQL | undefined)[]) => and(eq(table[key], ownerId), ...conditions);
  const one = (table: Owned<K>, id: string, where?: SQL) => mine(table, eq(table.id, found(isUuid(id) && id)), where);
  const select = (table: Owned<K>, { where, orderBy = desc(table.createdAt) }: Query) =>
    db
      .select()
      .from(table as PgTable)
      .where(mine(table, where))
      .orderBy(...[orderBy].flat(), table.id);

  return {
    mine,
    count: async (table: Owned<K>, where?: SQL): Promise<number> => db.$count(table, mine(table, where)),
    list: async <T extends Owned<K>>(table: T, query: Query = {}): Promise<Row<T>[]> =>
      (await select(table, query)) as Row<T>[],

    /** Makes the owner's other posts that call it wait. Call it before checking a rule that spans rows. */
    lock: (): Promise<void> => lock(ownerId),

    /** Counts 1, 2, 3 for each owner. A rollback leaves no gap, and a deleted row's number is not used again. */
    async nextNumber(column: PgColumn): Promise<number> {
      const table = column.table as Owned<K>;
      await lock(ownerId);
      const [{ last }] = await db
        .insert(numberCounters)
        .values({
          key: `${ownerId}:${getTableName(table)}.${column.name}`,
          last: sql`(select coalesce(max(${column}), 0) + 1 from ${table} where ${mine(table)})`,
        })
        .onConflictDoUpdate({
          target: numberCounters.key,
          set: { last: sql`greatest(${numberCounters.last} + 1, excluded.last)` },
        })
        .returning();
      return last;
    },

    async paginate<T extends Owned<K>>(table: T, query: Query = {}) {
      const page = await pageOf(select(table, query), url);
      return { ...page, rows: page.rows as Row<T>[] };
    },

    async find<T extends Owned<K>>(table: T, id: string, where?: SQL): Promise<Row<T>> {
      const [row] = await db
        .select()
        .from(table as PgTable)
        .where(one(table, id, where));
      return found(row) as Row<T>;
    },

    async insert<T extends Owned<K>>(table: T, values: Omit<T["$inferInsert"], K>): Promise<Row<T>> {
      const [row] = await db
        .insert(table as PgTable)
        .values({ ...values, [key]: ownerId })
        .returning();
      return row as Row<T>;
    },

    async update<T extends Owned<K>>(table: T, id: string, values: Omit<PgUpdateSetSource<T>, K>): Promise<Row<T>> {
      const [row] = await db
        .update(table as PgTable)
        .set({ ...values, [key]: ownerId })
        .where(one(table, id))
        .returning();
      return found(row) as Row<T>;
    },

    async remove(table: Owned<K>, id: string): Promise<void> {
      const [row] = await db
        .delete(table as PgTable)
        .where(one(table, id))
        .returning();
      found(row);
    },
  };
}

export type Lister = (table: Owned, query: Query) => Promise<Record<string, unknown>[]>;
