// The console on the runs of `make demo`, as PNG files in the folder that is named.
import { open, settled, signedIn, visit } from "./browser.mjs";

const { browser, page } = await open({ colorScheme: "light", viewport: { width: 1280, height: 720 } });
await page.goto(signedIn("/"));
for (const [name, path] of Object.entries({ review: "/runs/r1", jobs: "/", each: "/runs/r4" })) {
  await visit(page, path);
  await settled(page);
  await page.screenshot({ path: `${process.argv[2]}/${name}.png` });
}
await browser.close();
