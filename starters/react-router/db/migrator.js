import { readFileSync } from "node:fs";
import { readMigrationFiles } from "drizzle-orm/migrator";

const read = (file) => readFileSync(`${import.meta.dirname}/${file}`, "utf8");

/** The migrations that drizzle-kit has written, oldest first. */
export function migrations() {
  const { entries } = JSON.parse(read("migrations/meta/_journal.json"));
  const files = readMigrationFiles({ migrationsFolder: `${import.meta.dirname}/migrations` });
  return files.map((file, index) => ({ ...file, tag: String(entries[index].tag) }));
}

/** The tables and columns that a migration names in lines like `-- discards: notes.title, drafts`. */
export function discards({ sql }) {
  return [...sql.join("\n").matchAll(/^-- discards: (.+)/gm)].flatMap(([, names]) => names.trim().split(/[,\s]+/));
}

// A column keeps its id when it or its table is renamed, but not when it is dropped and added again.
const COLUMNS = `select attrelid || '.' || attnum as id, relname as table, relname || '.' || attname as name
  from pg_attribute join pg_class on pg_class.oid = attrelid
  where relnamespace = 'public'::regnamespace and relkind = 'r' and attnum > 0 and not attisdropped and attgenerated = ''`;

async function apply(client, migration) {
  const { rows: before } = await client.query(COLUMNS);
  for (const statement of migration.sql) await client.query(statement);
  const kept = new Set((await client.query(COLUMNS)).rows.map(({ id }) => id));
  const declared = discards(migration);
  const lost = before.filter(
    ({ id, table, name }) => !kept.has(id) && !declared.includes(table) && !declared.includes(name),
  );
  if (lost.length > 0) {
    const names = lost.map(({ name }) => name).join(", ");
    throw new Error(
      `it drops data. Rename or copy what is still needed. If the loss is intended, add this line:\n-- discards: ${names}`,
    );
  }
  await client.query("insert into drizzle.__drizzle_migrations (hash, created_at) values ($1, $2)", [
    migration.hash,
    migration.folderMillis,
  ]);
}

/** Applies the pending migrations in one transaction, and records them in Drizzle's table. */
export async function migrate(client, all = migrations()) {
  await client.query("begin");
  try {
    await client.query(`select pg_advisory_xact_lock(hashtext('migrations'));
      create schema if not exists drizzle;
      create table if not exists drizzle.__drizzle_migrations (id serial primary key, hash text not null, created_at bigint)`);
    // starter:begin teams
    await client.query(read("isolation/remove.sql"));
    // starter:end teams
    const { rows } = await client.query("select created_at from drizzle.__drizzle_migrations");
    const applied = new Set(rows.map((row) => Number(row.created_at)));
    for (const migration of all.filter(({ folderMillis }) => !applied.has(folderMillis))) {
      await apply(client, migration).catch((error) => {
        throw new Error(`db/migrations/${migration.tag}.sql was not applied: ${error.message} ${error.detail ?? ""}`);
      });
    }
    // starter:begin teams
    await client.query(read("isolation/install.sql"));
    // starter:end teams
    await client.query("commit");
  } catch (error) {
    await client.query("rollback");
    throw error;
  }
}
