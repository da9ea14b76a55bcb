import { existsSync, readFileSync } from "node:fs";
import { parseEnv } from "node:util";
import pg from "pg";

/** DATABASE_URL, or the address of another database on its server. */
export function databaseUrl(name = "") {
  const file = existsSync(".env") ? parseEnv(readFileSync(".env", "utf8")) : {};
  const address = process.env.DATABASE_URL ?? file.DATABASE_URL;
  if (!address) throw new Error("Set DATABASE_URL. See .env.example.");
  return name ? Object.assign(new URL(address), { pathname: name }).href : address;
}

/**
 * @template T
 * @param {string} url
 * @param {(client: pg.Client) => Promise<T>} work
 */
export async function connected(url, work) {
  const client = new pg.Client(url);
  await client.connect();
  try {
    return await work(client);
  } finally {
    await client.end();
  }
}

/**
 * Runs `work` on a new, empty database, and drops it afterwards.
 * @param {(client: pg.Client, url: string) => Promise<unknown>} work
 */
export function inScratchDatabase(work) {
  const name = `scratch_${crypto.randomUUID().slice(-12)}`;
  const url = databaseUrl(name);
  return connected(databaseUrl(), async (server) => {
    await server.query(`create database ${name}`);
    try {
      await connected(url, (client) => work(client, url));
    } finally {
      await server.query(`drop database ${name} with (force)`);
    }
  });
}
