import { randomBytes } from "node:crypto";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { parseEnv } from "node:util";
import pg from "pg";

/** Gives each run a database of its own, next to the one that DATABASE_URL names. */
export default async function setup() {
  const file = (existsSync(".env") ? parseEnv(readFileSync(".env", "utf8")) : {}) as Record<string, string>;
  const server = process.env.DATABASE_URL ?? file.DATABASE_URL;
  if (!server) throw new Error("Set DATABASE_URL. See .env.example.");
  const url = new URL(server);
  const name = `test_${randomBytes(6).toString("hex")}`;
  url.pathname = name;
  process.env.DATABASE_URL = url.href;

  await run(server, [`create database ${name}`, `alter database ${name} set synchronous_commit = off`]);
  const drop = () => run(server, [`drop database ${name} with (force)`]);
  const migrations = readdirSync("db/migrations")
    .filter((file) => file.endsWith(".sql"))
    .sort();
  await run(
    url.href,
    migrations.map((file) => readFileSync(`db/migrations/${file}`, "utf8")),
  ).catch(async (error) => {
    await drop();
    throw error;
  });
  return drop;
}

async function run(url: string, statements: string[]) {
  const client = new pg.Client(url);
  await client.connect();
  try {
    for (const statement of statements) await client.query(statement);
  } finally {
    await client.end();
  }
}
