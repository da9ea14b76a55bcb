import { randomBytes } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { connected, databaseUrl } from "../../db/connection.js";
import { migrate } from "../../db/migrator.js";

/** Migrates the database that the workers copy. Removes the run's databases and its folder afterwards. */
export default async function setup() {
  const server = databaseUrl();
  const run = `test_${randomBytes(6).toString("hex")}`;
  const folder = mkdtempSync(`${tmpdir()}/test-`);
  Object.assign(process.env, { TEST_RUN: run, TEST_FOLDER: folder });
  const remove = async () => {
    rmSync(folder, { recursive: true });
    await connected(server, async (client) => {
      const { rows } = await client.query("select datname from pg_database where starts_with(datname, $1)", [run]);
      for (const { datname } of rows) await client.query(`drop database ${datname} with (force)`);
    });
  };
  try {
    await connected(server, (client) => client.query(`create database ${run}`));
    await connected(databaseUrl(run), migrate);
  } catch (error) {
    await remove();
    throw error;
  }
  return remove;
}
