import { connected, databaseUrl } from "./connection.js";
import { migrate } from "./migrator.js";

await connected(databaseUrl(), migrate);
