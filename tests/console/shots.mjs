// Every page in both themes and at the width of a phone, as PNG files in the folder that is named.
import { mkdirSync } from "node:fs";
import { open, settled, signedIn, visit, world } from "./browser.mjs";

const folder = process.argv[2];
const only = process.argv[3] ?? "";
const { runs } = world;
const PAGES = {
  home: "/", waiting: "/waiting", runs: "/runs", run: `/runs/${runs.ship}`, task: `/runs/${runs.done}/tasks/api`, review: `/runs/${runs.done}/tasks/api?tab=changes`,
  split: `/runs/${runs.done}/changes?view=split`, failed: `/runs/${runs.broken}/tasks/check`, costs: `/runs/${runs.done}/costs`, files: `/runs/${runs.done}/files`, about: `/runs/${runs.done}/about`,
  start: "/start", form: "/start/ship", agents: "/agents", queues: "/queues", schedules: "/schedules", money: "/costs",
  plan: "/plan", health: "/health", conflict: `/runs/${runs.clash}/tasks/capitals`, accounts: "/security", audit: "/security/audit",
};

mkdirSync(folder, { recursive: true });
for (const [name, options] of Object.entries({
  light: { colorScheme: "light" },
  dark: { colorScheme: "dark" },
  phone: { colorScheme: "light", viewport: { width: 390, height: 844 }, deviceScaleFactor: 2 },
})) {
  const { browser, page } = await open(options);
  await page.goto(signedIn("/"));
  for (const [title, path] of Object.entries(PAGES)) {
    if (!new RegExp(only).test(`${title}-${name}`)) continue;
    await visit(page, path);
    if (title === "plan") {
      await page.getByLabel("What is wanted").fill("A shop made of one file");
      await page.getByRole("button", { name: "Make a plan" }).click();
      await page.getByRole("table").waitFor();
    }
    await settled(page);
    await page.screenshot({ path: `${folder}/${title}-${name}.png` });
  }
  if ("palette".includes(only) || only === "") {
    await visit(page, `/runs/${runs.ship}`);
    await settled(page);
    await page.keyboard.press("Control+k");
    await page.getByRole("option").first().waitFor();
    await page.screenshot({ path: `${folder}/palette-${name}.png` });
  }
  await browser.close();
}
