import { execFileSync } from "node:child_process";
import { existsSync, readdirSync } from "node:fs";
import type pg from "pg";
import { inScratchDatabase } from "../db/connection.js";
import { discards, migrate, migrations } from "../db/migrator.js";
import { expect, test } from "./support";

type Records = Record<string, Record<string, unknown>[]>;

const all = migrations();
const saved = import.meta.glob<Records>("../db/records/*.json", { eager: true, import: "default" });
const extra = (folderMillis: number, sql: string) => ({ tag: "test", hash: "", bps: true, folderMillis, sql: [sql] });

/** The tables by an id that survives renaming, with their columns by position. */
async function contents(client: pg.Client) {
  const { rows: tables } = await client.query<{ id: number; name: string; columns: Record<string, string> }>(`
    select attrelid as id, relname as name, json_object_agg(attnum, attname) as columns
    from pg_class join pg_attribute on attrelid = pg_class.oid
    where relnamespace = 'public'::regnamespace and relkind = 'r' and attnum > 0 and not attisdropped and attgenerated = ''
    group by 1, 2`);
  const result = [];
  for (const table of tables) {
    const { rows } = await client.query(`select to_json(t.*) as row from "${table.name}" t`);
    result.push({ ...table, rows: rows.map(({ row }) => row) });
  }
  return result;
}

// In one statement, so that the order of the tables does not matter.
async function load(client: pg.Client, records: Records) {
  const tables = (await contents(client)).filter(({ name }) => records[name]);
  const inserts = tables.map(({ name, columns }, i) => {
    const list = Object.values(columns).map((column) => `"${column}"`);
    return `s${i} as (insert into "${name}" (${list}) overriding system value
      select ${list} from json_populate_recordset(null::public."${name}", $${i + 1}) on conflict do nothing)`;
  });
  await client.query(
    `with ${inserts} select`,
    tables.map(({ name }) => JSON.stringify(records[name])),
  );
}

/** Applies migrations, and names the columns that lose values without a declaration. */
async function lossesOf(client: pg.Client, pending: typeof all): Promise<string[]> {
  const before = await contents(client);
  await migrate(client, pending);
  const after = await contents(client);
  const declared = pending.flatMap(discards);
  const text = (value: unknown) => (typeof value === "string" ? value : JSON.stringify(value));
  return before.flatMap((old) => {
    const now = after.find(({ id }) => id === old.id);
    if (!now || declared.includes(old.name)) return [];
    const survives = (position: string, name: string) => {
      const kept = new Set(now.rows.map((row) => text(row[now.columns[position]])));
      return old.rows.every((row) => row[name] === null || kept.has(text(row[name])));
    };
    return Object.entries(old.columns)
      .filter(([position, name]) => now.columns[position] && !survives(position, name))
      .map(([, name]) => `${old.name}.${name}`)
      .filter((name) => !declared.includes(name));
  });
}

for (const [index, { tag }] of all.slice(0, -1).entries()) {
  const records = saved[`../db/records/${tag}.json`];
  if (!records) continue;
  test(`the records of ${tag} survive the later migrations`, () =>
    inScratchDatabase(async (client) => {
      await migrate(client, all.slice(0, index + 1));
      await load(client, records);
      expect(await lossesOf(client, all.slice(index + 1)), "Values are lost. See db/README.md").toEqual([]);
    }));
}

const timeOf = (name: string) => name.slice(name.lastIndexOf("-"));
const [backup] = (existsSync("backups") ? readdirSync("backups") : [])
  .filter((name) => name.endsWith(".dump"))
  .sort((a, b) => timeOf(b).localeCompare(timeOf(a)));
if (backup) {
  test(`the records of ${backup} survive the later migrations`, { timeout: 3_600_000 }, () =>
    inScratchDatabase(async (client, url) => {
      execFileSync("pg_restore", ["--no-owner", "--no-privileges", "--dbname", url, `backups/${backup}`]);
      const { rows } = await client.query("select created_at from drizzle.__drizzle_migrations");
      const pending = all.filter(({ folderMillis }) => !rows.some((row) => Number(row.created_at) === folderMillis));
      expect(await lossesOf(client, pending), "Values are lost. See db/README.md").toEqual([]);
    }),
  );
}

test("data is dropped or overwritten only with a declaration", () =>
  inScratchDatabase(async (client) => {
    await migrate(client, [all[0], extra(1, "create table kilns (notes text)")]);
    await load(client, { kilns: [{ notes: "The door sticks" }] });
    for (const sql of ["drop table kilns", "alter table kilns drop notes, add notes text"])
      await expect(migrate(client, [extra(2, sql)])).rejects.toThrow("-- discards: kilns.notes");
    expect(await lossesOf(client, [extra(2, "alter table kilns rename notes to remarks")])).toEqual([]);
    expect(await lossesOf(client, [extra(3, "update kilns set remarks = left(remarks, 3)")])).toEqual([
      "kilns.remarks",
    ]);
    expect(await lossesOf(client, [extra(4, "-- discards: kilns\ndrop table kilns")])).toEqual([]);
  }));
