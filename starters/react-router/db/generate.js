// Writes a migration for the changes to the schema, tries it, and saves records for tests/migrations.test.ts.
import { spawnSync } from "node:child_process";
import { mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { inScratchDatabase } from "./connection.js";
import { migrate, migrations } from "./migrator.js";
import { loadSamples } from "./samples.js";

const RECORDS = "db/records";
const MANY = 10;

const before = migrations().length;
const kit = spawnSync("node_modules/.bin/drizzle-kit", ["generate"], { encoding: "utf8" });
const tags = migrations().map(({ tag }) => tag);
// drizzle-kit exits with 0 even if it fails.
if (tags.length === before && !kit.stdout?.includes("No schema changes")) {
  console.error(kit.error ?? kit.stdout + kit.stderr);
  console.error("No migration was written. If something was renamed or replaced, see db/README.md.");
  process.exit(1);
}
console.log(tags.length === before ? "The schema has not changed." : `Wrote db/migrations/${tags.at(-1)}.sql`);

mkdirSync(RECORDS, { recursive: true });
const kept = tags.map((tag) => `${tag}.json`);
await inScratchDatabase(async (client, url) => {
  await migrate(client);
  if (readdirSync(RECORDS).includes(kept.at(-1))) return;
  process.env.DATABASE_URL = url;
  writeFileSync(`${RECORDS}/${kept.at(-1)}`, await (await loadSamples()).exportRecords());
});
for (const file of readdirSync(RECORDS)) if (!kept.includes(file)) rmSync(`${RECORDS}/${file}`);
const count = readdirSync(RECORDS).length;
if (count > MANY)
  console.log(`The suite migrates ${count} files of ${RECORDS}/. Delete those before the deployed one.`);
