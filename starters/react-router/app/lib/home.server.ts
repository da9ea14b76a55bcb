import { getTableName, is } from "drizzle-orm";
import { PgTable } from "drizzle-orm/pg-core";
import type { Tile } from "~/ui/home";
import type { Entry } from "./navigation.server";

const tables = Object.values(import.meta.glob<object>("../db/schema/*.ts", { eager: true }))
  .flatMap(Object.values)
  .filter((value) => is(value, PgTable));

/**
 * The home page's cards. For an entry without a summary, it counts the table that is named like the entry's path, if
 * that has the column `owner`. Leave `owner` out for people who may not see every row.
 */
export async function tilesOf(
  c: { count(table: never): Promise<number> },
  entries: Entry[],
  owner?: string,
): Promise<Tile[]> {
  const tiles: Tile[] = [];
  for (const { label, to, summary } of entries) {
    const table = tables.find((one) => to === `~/${getTableName(one).replaceAll("_", "-")}/`);
    if (summary) tiles.push({ label, to, ...(await summary(c as never)) });
    else if (table && owner && owner in table) {
      const value = await c.count(table as never);
      tiles.push({ label, to, value, note: value ? "in total" : `Open ${label} to get started.` });
    }
  }
  return tiles;
}
