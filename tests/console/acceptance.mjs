// Scenarios and their screenshots beside the diff.
import assert from "node:assert/strict";
import { opened, testAccess } from "./axe.mjs";
import { settled, world } from "./browser.mjs";
import { dialog, go, page, press, see, test } from "./person.mjs";

const run = `/runs/${world.runs.accepted}`;
const panel = page.getByRole("region", { name: "Acceptance" });
const widths = (within) => within.locator("img").evaluateAll((all) => Promise.all(all.map((image) => image.decode().then(() => image.naturalWidth))));
const enlarge = () => panel.getByRole("button", { name: /^The page before the work: A visitor/ }).click();

test("screenshots stand beside the diff, and what a worker reports stays text", async () => {
  for (const path of [`${run}/changes`, `${run}/tasks/try?tab=changes`]) {
    await go(path);
    await see("Acceptance: 2 of 4 scenarios held", panel);
    await see("This file is no PNG image.", panel);
    await settled(page);
    assert.deepEqual(await panel.locator(".state").allInnerTexts(), ["fails", "could not be tried", "holds", "holds, as before the work"]);
    await see("console: <img src=x", panel);
    assert.deepEqual(await widths(panel), [1280, 1024, 640, 640]);
    await see("After, unchanged", panel);
  }
  await go(`${run}/changes`);
  const [diff, beside] = [await page.locator("section.file").boundingBox(), await panel.boundingBox()];
  assert.ok(beside.x >= diff.x + diff.width && beside.y <= diff.y);
  await enlarge();
  await dialog.locator("img").nth(1).waitFor();
  assert.deepEqual(await widths(dialog), [1280, 1024]);
  await press("Full width", dialog);
  await see("Side by side", dialog);
  assert.ok((await dialog.locator("img").first().boundingBox()).width >= 1280);
  await press("Close", dialog);
  await dialog.waitFor({ state: "detached" });
  assert.notEqual(await page.title(), "owned");
});

testAccess([opened(`${run}/changes`, () => panel.waitFor()), opened(`${run}/changes`, enlarge)]);
