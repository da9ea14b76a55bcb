import { getTableName, sql } from "drizzle-orm";
import type { PgColumn, PgTable } from "drizzle-orm/pg-core";
import { SAMPLE_EMAIL, sampleUser } from "~/accounts/sample.server";
// starter:begin billing
import { setPlan } from "~/billing/plan.server";
import { paidPlans } from "~/billing/plans";
// starter:end billing
import { db, disconnect } from "~/db/client.server";
import { users } from "~/db/schema/accounts";
// starter:begin teams
import { memberships, teams } from "~/db/schema/teams";
import { TEAM } from "~/site";
// starter:end teams
import { humanize } from "~/ui/format";
import * as base from "../factories/base";
import { factories, World } from "./world";

const NAMES = ["Maple", "Harbor", "Summit"];

/** Makes rows that read well and differ from round to round. All but the last round also fill optional values. */
class SampleWorld extends World {
  constructor(
    owner: World,
    private round: number,
  ) {
    super(owner.mark, new Map(owner.latest));
  }

  protected fills(column: PgColumn): boolean {
    return (
      super.fills(column) ||
      (this.round < NAMES.length - 1 && /text|varchar|int|numeric|^date/.test(column.getSQLType()))
    );
  }

  protected sample(key: string, column: PgColumn): unknown {
    const [name, type] = [NAMES[this.round], column.getSQLType()];
    if (column.enumValues?.length) return column.enumValues[this.round % column.enumValues.length];
    if (column.dataType === "number")
      return (this.round + 1) * (type === "bigint" || key.endsWith("Cents") ? 12_500 : 1);
    if (type !== "text" || column.isUnique) return super.sample(key, column);
    if (/email/i.test(key)) return `${name.toLowerCase()}@example.org`;
    if (/url/i.test(key)) return `https://example.org/${name.toLowerCase()}`;
    const kind = Object.keys(factories).find((one) => factories[one].table === column.table) ?? key;
    return `${name} ${humanize(key === "name" || key === "title" ? kind : key).toLowerCase()}`;
  }
}

async function addRecords(owner: World): Promise<void> {
  const tables = new Set(
    Object.entries(factories)
      .filter(([name]) => !(name in base))
      .map(([, { table }]) => table),
  );
  const errors = new Map<PgTable, string>();
  for (const round of NAMES.keys()) {
    const world = new SampleWorld(owner, round);
    // A table's constraints may allow only the factory's plain values, or only one row.
    const plain = new World(owner.mark, world.latest);
    for (const table of tables)
      await world
        .one(table)
        .catch(() => plain.one(table))
        .catch((error) => errors.set(table, error.message));
  }
  for (const [table, message] of errors) console.warn(`Skipped a sample of ${getTableName(table)}. ${message}`);
}

async function addCustomer(email: string): Promise<World> {
  const world = new World();
  await world.make(users, { email, name: "Sam" });
  // starter:begin teams
  await world.make(teams, { name: `Sample ${TEAM}` });
  await world.make(memberships, { role: "owner" });
  // starter:end teams
  // starter:begin billing
  await setPlan((await world.one(teams)).id, paidPlans().length > 0);
  // starter:end billing
  await addRecords(world);
  return world;
}

/** Makes the sample account, which has no password, unless it exists. */
export async function seed(): Promise<void> {
  if (!(await sampleUser())) await addCustomer(SAMPLE_EMAIL);
}

/** Fills an empty database with two customers, and returns its rows as JSON, by table. */
export async function exportRecords(): Promise<string> {
  for (const email of ["ann@example.org", "bo@example.org"]) {
    const world = await addCustomer(email);
    for (const { table } of Object.values(base)) if ((await db.$count(table)) === 0) await world.one(table);
  }
  const tables = await db.execute<{ name: string }>(
    sql`select tablename as name from pg_tables where schemaname = 'public' order by 1`,
  );
  const lines: string[] = [];
  for (const { name } of tables.rows) {
    const { rows } = await db.execute(sql`select to_json(t.*)::text as row from ${sql.identifier(name)} t`);
    if (rows.length > 0) lines.push(`"${name}": [\n${rows.map(({ row }) => row).join(",\n")}\n]`);
  }
  await disconnect();
  return `{\n${lines.join(",\n")}\n}\n`;
}
