import { existsSync } from "node:fs";
import { opendir, rm, stat } from "node:fs/promises";
import { join } from "node:path";
import { sql } from "drizzle-orm";
import { db } from "~/db/client.server";
import { env } from "~/lib/env.server";
import { isUuid } from "~/lib/http.server";

export const everyMinutes = 24 * 60;
export const shared = true;

export default async function removeUnusedFiles(now: Date): Promise<void> {
  if (!existsSync(env.UPLOAD_DIR)) return;
  const columns = await db.execute<{ table: string; column: string }>(sql`
    select table_name as table, column_name as column from information_schema.columns
    where table_schema = 'public' and udt_name in ('json', 'jsonb', '_json', '_jsonb')`);
  const queries = columns.rows.map(
    ({ table, column }) =>
      sql`select jsonb_path_query(to_jsonb(${sql.identifier(column)}), '$.**.upload') as upload from ${sql.identifier(table)}`,
  );
  if (queries.length === 0) return;
  const used = new Set((await db.execute(sql.join(queries, sql` union `))).rows.map(({ upload }) => upload));
  for await (const { name } of await opendir(env.UPLOAD_DIR)) {
    const path = join(env.UPLOAD_DIR, name);
    // The row of a new file may not have been committed or restored yet.
    if (isUuid(name) && !used.has(name) && (await stat(path)).ctimeMs < +now - 86_400_000) await rm(path);
  }
}
