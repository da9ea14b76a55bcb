import { randomBytes } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { connected, databaseUrl } from "../../db/connection.js";

/** Names the run's databases and its folder, and removes them afterwards. */
export default function setup() {
  const server = databaseUrl();
  const run = `test_${randomBytes(6).toString("hex")}`;
  const folder = mkdtempSync(`${tmpdir()}/test-`);
  Object.assign(process.env, { TEST_RUN: run, TEST_FOLDER: folder });
  return async () => {
    rmSync(folder, { recursive: true });
    await connected(server, async (client) => {
      const { rows } = await client.query("select datname from pg_database where starts_with(datname, $1)", [run]);
      for (const { datname } of rows) await client.query(`drop database ${datname} with (force)`);
    });
  };
}
