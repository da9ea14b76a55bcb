// A job that is ready (r1) and a review that has failed (r2), of test_job_pages.py. The tests build on each other.
import assert from "node:assert/strict";
import { opened, testAccess } from "./axe.mjs";
import { confirm, go, page, runIs, see, test } from "./person.mjs";

const tree = page.getByRole("navigation", { name: "Changed files" });

test("Home lists the job, which opens on its changes with a tree and marked words", async () => {
  await page.getByRole("table", { name: "Jobs that are ready to apply" }).getByText("Raise the fee").click();
  await runIs("ready");
  await see("shop/pay/", tree);
  assert.deepEqual(await page.locator(".diff mark").allInnerTexts(), ["3", "rate"]);
});

testAccess([opened("/runs/r1", () => page.locator(".diff mark").first().waitFor())]);

test("once it is applied, it says so and leaves Home", async () => {
  await go("/runs/r1");
  await confirm("Apply");
  await runIs("applied");
  await go("/");
  await see("nothing to decide");
});

test("a review that finds a fault has failed, in its heading and in the list", async () => {
  await go("/runs/r2");
  await runIs("failed");
  await go("/runs");
  await page.locator("tr", { hasText: "Double the total" }).locator(".state[title=failed]").waitFor();
});
