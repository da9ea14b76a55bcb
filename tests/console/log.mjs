// Logs, as they come and when they are huge.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { settled, world } from "./browser.mjs";
import { go, leased, page, press, saved, see, test } from "./person.mjs";

const log = page.getByRole("log");
const numbered = (number) => `line ${String(number).padStart(7, "0")}`;

test("a log is followed at its end, stays where it is read, and is saved", async () => {
  const { run, print, finish } = await leased("printer");
  const first = `first\n${"größer\n".repeat(300)}second\n`;
  await go(`/runs/${run}/tasks/work?tab=log`);
  await see("Nothing was printed yet");
  await print(first);
  await see("second", log);
  await log.press("Home");
  await print("third\n".repeat(100));
  await finish();
  await see("3.3 KB");
  await see("first", log);
  assert.equal(readFileSync(await saved(() => press("Save")), "utf8"), first + "third\n".repeat(100));
});

test("every part of a log of 100 MB is reached, and scrolling skips no line", async () => {
  await go(`/runs/${world.runs.loud}/tasks/print`);
  await see(numbered(1_000_000), log);
  await log.press("Home");
  await see(numbered(1), log);
  await page.getByLabel("Place in the log").fill("500");
  let line = 500_000;
  for (const rows of [1500, 1500, 1500, -1500, -1500, -1500, -1500, 0]) {
    await see(numbered(line), log);
    await settled(page);
    await log.evaluate((view, by) => { view.scrollTop += by * 19; }, rows);
    line += rows;
  }
  await page.getByLabel("Find in log").fill("LINE 0123456");
  await page.keyboard.press("Enter");
  await see(numbered(123_456), log.locator(".hit"));
  assert.ok(await log.locator(".row").count() < 200);
});
