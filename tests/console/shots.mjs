// Every page in both themes and at the width of a phone, as PNG files in the folder that is named.
import { mkdirSync } from "node:fs";
import { open, settled, visit, world } from "./browser.mjs";

const folder = process.argv[2];
const only = process.argv[3] ?? "";
const { runs } = world;
const PAGES = {
  home: "/", waiting: "/waiting", runs: "/runs", run: `/runs/${runs.ship}`, task: `/runs/${runs.done}/tasks/api`, review: `/runs/${runs.done}/tasks/api?tab=changes`,
  split: `/runs/${runs.done}/changes?view=split`, failed: `/runs/${runs.broken}/tasks/check`, costs: `/runs/${runs.done}/costs`, files: `/runs/${runs.done}/files`, about: `/runs/${runs.done}/about`,
  start: "/start", form: "/start/ship", agents: "/agents", queues: "/queues", schedules: "/schedules", money: "/costs",
  pulls: "/pulls", triggers: "/triggers", plan: "/plan", health: "/health", conflict: `/runs/${runs.clash}/tasks/capitals`, accounts: "/security", keys: "/security/keys", secrets: "/security/secrets",
  audit: "/security/audit", account: "/account", conversation: `/runs/${runs.talk}/tasks/look?tab=conversation`, filters: "/runs?label=team%3Dstorage",
  "new-goal": "/goal", goal: `/runs/${runs.goal}`, requirement: `/runs/${runs.goal}/goal/R1`, "goal-plan": `/runs/${runs.goal}/plan/import`, "goal-edit": `/runs/${runs.goal}/plan/index`,
  palette: `/runs/${runs.ship}`, "take-over": `/runs/${runs.clash}/tasks/capitals`, "new-key": "/security/keys",
};
const press = (page, name) => page.getByRole("button", { name, exact: true }).click();
// What is done on a page before its picture is taken.
const FIRST = {
  plan: async (page) => {
    await page.getByLabel("What is wanted").fill("A shop made of one file");
    await press(page, "Make a plan");
    await page.getByRole("table").waitFor();
  },
  "goal-edit": (page) => press(page, "Change").then(() => press(page, "Preview")),
  palette: (page) => page.keyboard.press("Control+k").then(() => page.getByRole("option").first().waitFor()),
  "take-over": (page) => press(page, "Take over").then(() => page.getByRole("dialog").waitFor()),
  "new-key": (page) => press(page, "Make a key").then(() => page.getByLabel("Account", { exact: true }).fill("deployer")),
};

mkdirSync(folder, { recursive: true });
for (const [name, options] of Object.entries({
  light: { colorScheme: "light" },
  dark: { colorScheme: "dark" },
  phone: { colorScheme: "light", viewport: { width: 390, height: 844 }, deviceScaleFactor: 2 },
})) {
  const { browser, page } = await open(options);
  const wanted = (title) => new RegExp(only).test(`${title}-${name}`);
  const shoot = async (title) => {
    await settled(page);
    await page.screenshot({ path: `${folder}/${title}-${name}.png` });
  };
  await page.goto(world.url);
  await page.getByLabel("Name").fill("ada");
  if (wanted("sign-in")) await shoot("sign-in");
  await page.getByLabel("Password").fill(process.env.EZ_SHOTS_PASSWORD);
  await page.keyboard.press("Enter");
  await page.getByRole("navigation", { name: "Pages" }).waitFor();
  for (const [title, path] of Object.entries(PAGES).filter(([title]) => wanted(title))) {
    await visit(page, path);
    await settled(page);
    await FIRST[title]?.(page);
    await shoot(title);
    if (await page.getByRole("dialog").count() > 0) await page.keyboard.press("Escape");
  }
  await browser.close();
}
