import { existsSync } from "node:fs";
import { drizzle } from "drizzle-orm/node-postgres";
import { migrate } from "drizzle-orm/node-postgres/migrator";

if (existsSync(".env")) process.loadEnvFile();
if (!process.env.DATABASE_URL) throw new Error("Set DATABASE_URL. See .env.example.");

const db = drizzle(process.env.DATABASE_URL);
await migrate(db, { migrationsFolder: `${import.meta.dirname}/migrations` });
await db.$client.end();
