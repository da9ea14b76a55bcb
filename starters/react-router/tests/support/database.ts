import pg from "pg";
import { env } from "~/lib/env.server";

/** Every row, in PostgreSQL's text form. */
export type Snapshot = { table: string; row: string }[];

const pool = new pg.Pool({ connectionString: env.DATABASE_URL, max: 1, allowExitOnIdle: true });
pool.on("error", () => {});

const { rows: tables } = await pool.query<{ name: string; columns: string }>(`
  select relname as name, string_agg(quote_ident(attname), ',') as columns
  from pg_class join pg_attribute on attrelid = pg_class.oid
  where relnamespace = 'public'::regnamespace and relkind = 'r' and attnum > 0 and not attisdropped and attgenerated = ''
  group by 1`);

// One statement for all tables makes their order irrelevant, as foreign keys are checked at its end.
const together = (statements: string[]) => `with ${statements.map((text, i) => `s${i} as (${text})`).join(",")} select`;

const SELECT = tables
  .filter(({ name }) => name !== "rate_limits")
  .map(({ name }) => `select '${name}' as table, (t.*)::text as row from "${name}" t`)
  .join(" union all ");
const DELETE = together(tables.map(({ name }) => `delete from "${name}"`));
const INSERT = together(
  tables.map(
    ({ name, columns }, i) =>
      `insert into "${name}" (${columns}) overriding system value select ${columns} from unnest($${i + 1}::public."${name}"[])`,
  ),
);

export async function snapshot(): Promise<Snapshot> {
  return (await pool.query({ name: "snapshot", text: `${SELECT} order by 1, 2` })).rows;
}

export async function restore(rows: Snapshot) {
  await pool.query({ name: "delete", text: DELETE });
  if (rows.length === 0) return;
  const values = tables.map(({ name }) => rows.filter(({ table }) => table === name).map(({ row }) => row));
  await pool.query({ name: "insert", text: INSERT, values });
}
