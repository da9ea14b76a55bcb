// For test_verdict.py: prints how the console shows the verdict of each run.
import { open, signedIn, visit, world } from "../console/browser.mjs";

const { browser, page } = await open();
await page.goto(signedIn("/"));
const shown = {};
for (const run of world.runs) {
  await visit(page, `/runs/${run}/changes`);
  await page.locator("h1 .id").getByText(run, { exact: true }).waitFor();
  const verdict = page.getByRole("group", { name: "Verdict" });
  shown[run] = { text: await verdict.innerText(), green: (await verdict.locator(".mark.good").count()) > 0 };
}
await browser.close();
console.log(JSON.stringify(shown));
