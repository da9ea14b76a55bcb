// A goal from its form to its end. goals.test.mjs has the longer tests.
import assert from "node:assert/strict";
import { api, world } from "./browser.mjs";
import { confirm, dialog, go, page, press, runIs, see, shownRun, test } from "./person.mjs";
import { planner } from "./planner.mjs";

test("a goal is started, its plan is approved, and it succeeds once its requirement is waived", async () => {
  const { plans } = await planner("goal-planner");
  await go("/start");
  await page.getByRole("link", { name: "Start a goal" }).click();
  await page.getByLabel("What is wanted").fill("Boards that look good");
  await page.getByLabel("Repository").fill(world.repository);
  await page.getByLabel("Budget").fill("$7.50");
  await page.getByLabel("Agent").selectOption("goal-planner");
  await press("Start the goal");
  await see("There are no requirements yet");
  await plans("<b>One</b> task.", { edit: "add_requirement", id: "R1", text: "They look good." }, { edit: "add_task", id: "paint", prompt: "Paint.", requirements: ["R1"] });
  await see("<b>One</b> task.");
  await confirm("Approve");
  await page.getByRole("link", { name: "R1 They look good." }).click();
  await press("Waive");
  await dialog.getByLabel("Why").fill("I looked.");
  await press("Preview");
  await see("requirement R1 is waived: I looked.", dialog);
  const goal = () => api("GET", `/v1/runs/${shownRun()}/goal`);
  assert.equal((await goal()).requirements[0].state, "open");
  await press("Apply");
  await runIs("succeeded");
  await see("waived", page.getByRole("table", { name: "Requirements" }));
  assert.equal((await goal()).run.budget_microusd, 7_500_000);
});
