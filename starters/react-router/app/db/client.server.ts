import { AsyncLocalStorage } from "node:async_hooks";
import { drizzle, type NodePgQueryResultHKT } from "drizzle-orm/node-postgres";
import type { PgDatabase } from "drizzle-orm/pg-core";
import pg from "pg";
import { env } from "~/lib/env.server";

type Database = PgDatabase<NodePgQueryResultHKT>;

function connect(max: number) {
  const pool = new pg.Pool({
    connectionString: env.DATABASE_URL,
    max,
    connectionTimeoutMillis: 5_000,
    allowExitOnIdle: true,
  });
  // Without listeners, a restart of the database would end the process.
  pool.on("error", (error) => console.error(`Lost a database connection: ${error.message}`));
  pool.on("connect", (client) => client.on("error", () => {}));
  return drizzle(pool, { casing: "snake_case" });
}

const pooled = connect(10);
const current = new AsyncLocalStorage<Database>();

/** The database. Inside `transaction`, and so in every action, it is that transaction. */
export const db = new Proxy(pooled as Database, {
  get: (target, key) => Reflect.get(current.getStore() ?? target, key),
});

/** For writes that must survive a rollback. Its own pool keeps it from waiting for its callers' connections. */
export const autocommit: Database = connect(2);

export function transaction<T>(work: () => Promise<T>): Promise<T> {
  return db.transaction((tx) => current.run(tx, work));
}
