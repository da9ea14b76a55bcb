import { AsyncLocalStorage } from "node:async_hooks";
import { sql } from "drizzle-orm";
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
const current = new AsyncLocalStorage<{ tx: Database; ended: boolean }>();

/** The database. Inside `transaction`, and so in every action, it is that transaction. */
export const db = new Proxy(pooled as Database, {
  get(target, key) {
    const state = current.getStore();
    // By now, the connection may serve another customer.
    if (state?.ended) throw new Error("This query outlived its transaction. Await it, or move it to a job.");
    return Reflect.get(state?.tx ?? target, key);
  },
});

/** For writes that must survive a rollback. Its own pool keeps it from waiting for its callers' connections. */
export const autocommit: Database = connect(2);

export function transaction<T>(work: () => Promise<T>): Promise<T> {
  return db.transaction(async (tx) => {
    const state = { tx, ended: false };
    try {
      return await current.run(state, work);
    } finally {
      state.ended = true;
    }
  });
}

/** Makes other transactions that lock the same key wait until this one ends. */
export async function lock(key: string): Promise<void> {
  await db.execute(sql`select pg_advisory_xact_lock(hashtextextended(${key}, 0))`);
}

export const disconnect = (): Promise<void> => pooled.$client.end();
