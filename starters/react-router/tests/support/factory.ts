import type { PgTable } from "drizzle-orm/pg-core";
import type { World } from "./world";

export type Row<T extends PgTable> = T["$inferSelect"];
export type Given<T extends PgTable> = Partial<T["$inferInsert"]>;

export type Factory = {
  table: PgTable;
  defaults: object | ((world: World) => object | Promise<object>);
  param: string;
};

/**
 * Describes a table's test rows. Required columns that `defaults` leaves out are filled by their type.
 * A route parameter with the factory's name gets the column `param`.
 */
export function factory<T extends PgTable>(
  table: T,
  defaults: NoInfer<Given<T> | ((world: World) => Given<T> | Promise<Given<T>>)> = {},
  param: NoInfer<keyof Row<T> & string> = "id",
): Factory {
  return { table, defaults, param };
}
