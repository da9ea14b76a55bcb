import { randomBytes } from "node:crypto";
import { connected, databaseUrl } from "../../db/connection.js";

// This runs before each file, and gives the worker a database next to the one that DATABASE_URL names.
if (!process.env.TEST_DATABASE) {
  const name = `${process.env.TEST_RUN}_${randomBytes(3).toString("hex")}`;
  await connected(databaseUrl(), async (client) => {
    await client.query(`create database ${name} template ${process.env.TEST_RUN}`);
    await client.query(`alter database ${name} set synchronous_commit = off`);
  });
  process.env.TEST_DATABASE = name;
}
process.env.DATABASE_URL = databaseUrl(process.env.TEST_DATABASE);
