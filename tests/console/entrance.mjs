// entrance.mjs REPOSITORY REQUEST: the console as an entrance of tests/e2e/test_entrances.py.
import { open, signedIn } from "./browser.mjs";
import { startOnHome } from "./start-job.mjs";

const { browser, page } = await open();
await page.goto(signedIn("/"));
await startOnHome(page, ...process.argv.slice(2));
await browser.close();
