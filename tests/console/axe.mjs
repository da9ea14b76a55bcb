// Tests that apply all rules of axe to pages, in both themes and at the width of a phone.
import assert from "node:assert/strict";
import { axe, settled } from "./browser.mjs";
import { dialog, go, page, test } from "./person.mjs";

const RULES = ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa", "best-practice"];
const LOOKS = [["light", 1360], ["dark", 1360], ["light", 390]];

export const opened = (path, open) => ({ path, open });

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

// Of the page as it is now. EZ_CONSOLE_SHOTS names a folder for its screenshots.
export async function checkAccess(name) {
  const wrong = [];
  const folder = process.env.EZ_CONSOLE_SHOTS;
  await page.evaluate(axe);
  for (const one of [...LOOKS].reverse()) {
    await look(one);
    await settled(page);
    if (folder) await page.screenshot({ path: `${folder}/${name}-${one.join("-")}.png`, fullPage: true });
    wrong.push(...await faults(name));
  }
  assert.deepEqual(wrong, []);
}

export function testAccess(places) {
  for (const [theme, width] of LOOKS) {
    test(`axe finds nothing, ${theme} and ${width} px wide`, async () => {
      const wrong = [];
      await page.evaluate(axe);
      await look([theme, width]);
      try {
        for (const { path, open } of places) {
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
}
