// All rules of axe, in both themes and at the width of a phone, over the runs of world.py as they were made.
import assert from "node:assert/strict";
import { axe, settled, world } from "./browser.mjs";
import { dialog, go, page, press, see, test } from "./person.mjs";

const { runs } = world;
const RULES = ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa", "best-practice"];
const LOOKS = [["light", 1360], ["dark", 1360], ["light", 390]];

const opened = (path, open) => ({ path, open });
const PLACES = [
  ...["/", "/waiting", "/runs?label=team%3Dstorage", "/start", "/start/ship", "/plan", "/agents", "/queues", "/schedules", "/costs", "/health", "/security", "/security/keys",
    "/security/secrets", "/account", `/runs/${runs.broken}/tasks/check`, `/runs/${runs.clash}/tasks/capitals`, `/runs/${runs.loud}/tasks/print`,
    ...["", "/tasks/api?tab=changes", "/changes", "/about", "/files"].map((view) => `/runs/${runs.done}${view}`)].map((path) => opened(path)),
  opened(`/runs/${runs.talk}/tasks/look?tab=conversation`, async () => {
    await see("I read the module first.");
    await page.locator(".call.bad summary").click();
  }),
  opened(`/runs/${runs.clash}/tasks/capitals`, () => press("Take over").then(() => dialog.waitFor())),
  opened("/", () => page.keyboard.press("Control+k").then(() => page.getByRole("option").first().waitFor())),
];

async function look([theme, width]) {
  await page.emulateMedia({ colorScheme: theme, reducedMotion: "reduce" });
  await page.setViewportSize({ width, height: 860 });
}

async function faults(path) {
  // Numbers of lines are as high as their lines; "Send back" takes the same comment (WCAG 2.5.8, equivalent control).
  const found = await page.evaluate(async (runOnly) => (await window.axe.run({ exclude: [".diff .ln button"] }, { runOnly, resultTypes: ["violations"] })).violations, RULES);
  const wrong = found.map((one) => `${path} ${one.id}: ${one.nodes.slice(0, 3).map((node) => node.html.slice(0, 160)).join(" | ")}`);
  const wide = await page.evaluate(() => document.documentElement.scrollWidth - innerWidth);
  return wide > 0 ? [...wrong, `${path}: ${wide} px too wide`] : wrong;
}

for (const [theme, width] of LOOKS) {
  test(`axe finds nothing, ${theme} and ${width} px wide`, async () => {
    const wrong = [];
    await page.evaluate(axe);
    await look([theme, width]);
    try {
      for (const { path, open } of PLACES) {
        await go(path);
        await settled(page);
        await open?.();
        await settled(page);
        wrong.push(...await faults(path));
        if (await dialog.count() > 0) await page.keyboard.press("Escape");
      }
    } finally {
      await look(LOOKS[0]);
    }
    assert.deepEqual(wrong, []);
  });
}
