import { existsSync } from "node:fs";
import { loadSamples } from "./samples.js";

if (existsSync(".env")) process.loadEnvFile();
if (process.env.NODE_ENV === "production" || process.env.DOMAIN)
  throw new Error("Sample data is only for development, but NODE_ENV is production or DOMAIN is set.");

await (await loadSamples()).seed();
