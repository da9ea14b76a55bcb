// The pages of goals in depth, over the runs of goal_world.py. The tests share one tab, in this order.
import assert from "node:assert/strict";
import { opened, testAccess } from "./axe.mjs";
import { api, signedIn, world } from "./browser.mjs";
import { confirm, copied, dialog, go, page, press, runIs, see, shownRun, test } from "./person.mjs";
import { planner } from "./planner.mjs";

const { runs } = world;
const goalOf = (run = runs.goal) => api("GET", `/v1/runs/${run}/goal`);
const byId = (list, id) => list.find((one) => one.id === id);
const row = (table, text) => page.getByRole("table", { name: table }).getByRole("row").filter({ hasText: text }).first();
const node = (name) => page.locator(".graph a", { hasText: name });
const preview = () => press("Preview").then(() => dialog.getByRole("group", { name: "Preview" }).waitFor());

async function edit(button, fields = {}) {
  await press(button);
  for (const [label, text] of Object.entries(fields)) await dialog.getByLabel(label).fill(text);
  await preview();
  await press("Apply");
  await dialog.waitFor({ state: "detached" });
}

// The page's requests for the goal are answered only after `body`.
async function whileGoalIsLate(body) {
  let release;
  const held = new Promise((resolve) => { release = resolve; });
  await page.route("**/goal?*", (route) => held.then(() => route.continue()));
  try {
    await body();
  } finally {
    release();
    await page.unrouteAll({ behavior: "wait" });
  }
}

// The page reads the list of what waits one request at a time, so at a second answer it has taken in the first.
async function approvalIsListed(run) {
  const lists = async (answer) => answer.url().includes("/v1/waiting?") && (await answer.json()).items.some((item) => item.run === run && item.kind === "approval");
  const read = () => Promise.all([page.waitForResponse(lists), page.evaluate(() => dispatchEvent(new Event("online")))]);
  await read();
  await read();
}

const hostile = `/runs/${runs.hostile}`;
testAccess([
  ...["/goal", "/runs", `/runs/${runs.waiting}`, `${hostile}/goal/R1`, `${hostile}/plan/schema`, `${hostile}/tasks`].map((path) => opened(path)),
  opened(`${hostile}/plan/index`, () => press("Change").then(() => dialog.locator("summary").click()).then(preview)),
  opened(`${hostile}/goal/R1`, () => press("Change").then(preview)),
]);

test("what people and agents write stays text", async () => {
  await go(hostile);
  await page.getByText("Full texts").click();
  for (const view of ["goal/R1", "plan/schema"]) {
    await go(`${hostile}/${view}`);
    await page.locator(".task").waitFor();
    await see("<img src=x", page.locator(".decision pre"));
    assert.equal(await page.locator("main img, main script").count(), 0);
    assert.doesNotMatch(await page.locator("main").innerText(), /\u202e/);
  }
});

test("the list of runs leads to the goal, and a requirement shows its evidence", async () => {
  await go("/runs?workflow=boards");
  await see("1 of 4 hold");
  await page.locator(".row-link").click();
  await see("The old format is not documented.", row("Requirements", "R2"));
  await row("Requirements", "R1").getByRole("link").focus();
  await page.keyboard.press("Enter");
  const { verdict, seen_to_fail } = byId((await goalOf()).requirements, "R1");
  await see(`last passed on ${verdict.commit.slice(0, 10)}`, page.locator(":focus"));
  await see(`seen to fail on ${seen_to_fail.commit.slice(0, 10)}`);
  await page.getByRole("link", { name: "Close Requirement R1" }).click();
  assert.match(await page.locator(":focus").innerText(), /^R1/);
});

test("a change is sent back, asks a question, and is approved with a key; its task appears", async () => {
  const { asks, plans } = await planner("boards-planner");
  await go(`/runs/${runs.goal}/plan`);
  await see(/Estimate for \d+ tasks?: /);
  await press("Say what to change");
  await dialog.getByLabel("Comment").fill("With semicolons");
  await press("Plan again");
  assert.match((await asks({ text: "With a header line?", choices: ["yes", "no"], default: "yes" })).prompt, /With semicolons/);
  await confirm("no", "Answer");
  await whileGoalIsLate(async () => {
    await plans("Semicolons.", { edit: "add_requirement", id: "R5", text: "CSV with semicolons." }, { edit: "add_task", id: "export", prompt: "Export.", requirements: ["R5"] });
    await approvalIsListed(runs.goal);
    assert.equal(await page.locator(".decision .kind").getByText("Approval").count(), 0, "the change is shown as a proposal or not at all");
  });
  await see("requirement R5: CSV with semicolons.");
  await page.getByRole("button", { name: "Approve", exact: true }).waitFor();
  await page.keyboard.press("a");
  await press("Approve", dialog);
  await node("Build R5").waitFor();
  await see("Why: Also export as CSV");
});

test("tasks are changed, added and dropped; a refused edit keeps what was typed", async () => {
  await go(`/runs/${runs.goal}/plan`);
  await node("Index the names").click();
  await edit("Change", { Prompt: "Use trigrams.", Title: "Trigram index", Why: "Faster" });
  await node("Trigram index").click();
  const { tasks, history } = await goalOf();
  const kept = ({ verify, dependencies, milestone, agent, candidates, budget_microusd }) => ({ verify, dependencies, milestone, agent, candidates, budget_microusd });
  assert.deepEqual(kept(byId(tasks, "index-2")), { ...kept(byId(tasks, "index")), candidates: 2, budget_microusd: 1_500_000 });
  assert.ok(byId(tasks, "search").dependencies.includes("index-2"));
  assert.equal(history.at(-1).why, "Faster");

  await press("Add a task after it");
  await dialog.getByLabel("Prompt").fill("Measure it.");
  await press("Preview");
  await see("nothing would check its work", dialog);
  await dialog.getByLabel("Its own check").fill("true");
  await preview();
  await dialog.getByLabel("Title").fill("Measure");
  await preview(); // what is applied has been seen
  await press("Apply");
  await node("Measure").click();
  await see("Trigram index", page.getByRole("region", { name: "Task task-1" }));
  assert.equal(byId((await goalOf()).tasks, "task-1").prompt, "Measure it.");
  await edit("Drop", { Why: "Not now" });
  await node("Measure").waitFor({ state: "detached" });
  await page.getByLabel("Outcome").selectOption("dropped");
  await see("Not now", row("Planned tasks", "task-1"));
});

test("requirements are added, changed and dropped, and a failed task is retried", async () => {
  await go(`/runs/${runs.goal}`);
  await edit("Add a milestone", { "What works": "Colours" });
  await see("sketched", row("Milestones", "Colours"));
  await edit("Add a requirement", { "What has to be true": "Boards have colours." });
  await row("Requirements", "R6").getByRole("link").click();
  await edit("Change", { "What has to be true": "Boards have one colour." });
  await row("Requirements", "Boards have one colour.").waitFor();
  await edit("Drop", { Why: "Too much" });
  await see("dropped", row("Requirements", "R6"));
  await go(`/runs/${runs.goal}/plan/import`);
  await edit("Retry");
  await see("failed", row("Planned tasks", "import-2"));
});

test("for a goal that is over, a waiver and a comment on its work each start a new run", async () => {
  await go(`/runs/${runs.goal}/goal/R3`);
  await confirm("Cancel", "Cancel the run");
  await runIs("cancelled");
  await edit("Waive", { Why: "Later" });
  await runIs("running");
  await see("waived", row("Requirements", "R3"));
  const second = shownRun();
  await confirm("Cancel", "Cancel the run");
  await runIs("cancelled");
  await go(`/runs/${second}/tasks/schema`);
  await confirm("Send back", "Ask for the change");
  await see("About the work of task schema", page.getByRole("table", { name: "Changes that were asked for" }));
  assert.notEqual(shownRun(), second);
});

test("a goal says what it waits for and gets more time; once stopped, it shows its result and is continued", async () => {
  await go("/runs?workflow=night");
  await see(/waits for a usage limit to reset, goes on in [67] h/);
  await page.locator(".row-link").click();
  await runIs("waits");
  await see("That is after the deadline");
  await see("Plan again", page.getByRole("list", { name: "Now" }));
  await see("the wait included");
  assert.doesNotMatch(await page.locator("main").innerText(), /(plan|check|record)-/);
  assert.equal(await page.locator("main img, main script").count(), 0);
  await press("Add time");
  await dialog.getByLabel("Hours to add").fill("soon");
  await press("Move it");
  await see("Give a number of hours", dialog);
  await dialog.getByLabel("Hours to add").fill("2.5");
  await press("Move it");
  await see("deadline in 8 h");

  await confirm("Cancel", "Cancel the run");
  await see("The limit is reached.", row("Waits", "a usage limit"));
  await see("The merge is clean");
  await see(`git switch ez/${runs.waiting}`);
  await press("Continue");
  await dialog.getByLabel("Budget in dollars").fill("$7.50");
  await dialog.getByLabel("Time").fill("soon");
  await press("Continue", dialog);
  await see(/deadline/, dialog.getByRole("alert"));
  await dialog.getByLabel("Time").fill("3h");
  assert.equal(await copied(), `ez retry ${runs.waiting} --budget 7.50 --deadline 3h`);
  await press("Continue", dialog);
  await see("of $7.50");
  const { run } = await goalOf(shownRun());
  assert.deepEqual([run.resumed_from, Date.parse(run.deadline_at) - Date.parse(run.created_at)], [runs.waiting, 3 * 3_600_000]);
});

test("a plan of 500 tasks is filtered, and the selected task is in view", async () => {
  await page.goto(signedIn(`/runs/${runs.large}/plan/t250`));
  const [frame, selected] = [await page.locator(".graph").boundingBox(), await page.locator(".graph [aria-current]").boundingBox()];
  assert.ok(selected.x > frame.x && selected.x < frame.x + frame.width && selected.y > frame.y && selected.y < frame.y + frame.height);
  assert.equal(await node("check").count(), 0);
  await page.getByLabel("Milestone").selectOption("m4");
  await see("Work100");
  await page.getByLabel("Search tasks").fill("r499");
  await page.waitForFunction(() => document.querySelectorAll(".graph a").length === 1);
  await go(`/runs/${runs.large}/goal/R499`);
  await see("Build feature 499", page.getByRole("region", { name: "Requirement R499" }));
  await go(`/runs/${runs.large}`);
  await page.getByLabel("What should change").fill("One more");
  await press("Ask for the change");
  await see("being planned");
});

test("a goal starts from a file in UTF-16; bad input is named and keeps the form", async () => {
  await planner("file-planner");
  await page.goto(signedIn("/goal"));
  const choose = (buffer) => page.getByLabel("specification files").setInputFiles({ name: "SPEC.md", mimeType: "text/markdown", buffer });
  await page.getByLabel("Repository").fill(world.repository);
  await page.getByLabel("Agent").selectOption("file-planner");
  await press("Start the goal");
  await page.getByRole("alert").waitFor();
  await choose(Buffer.from([0x89, 0x50, 0xff]));
  await see("SPEC.md is not a text");
  await choose(Buffer.from("\ufeffBoards für alle\r\n", "utf16le"));
  await page.getByLabel("Path of SPEC.md").waitFor();
  await page.getByLabel("Deadline").fill("soon");
  await press("Start the goal");
  await see(/deadline/, page.getByRole("alert"));
  await page.getByLabel("Deadline").fill("2h");
  assert.equal(await copied(page), "ez goal @SPEC.md --deadline 2h --agent file-planner");
  await press("Start the goal");
  await see("Boards für alle");
  await see(/deadline in [12] h/);
});

test("a proposal shows its design and tests, and an item of the launch is struck out", async () => {
  await go(`/runs/${runs.product}`);
  await see("about added access rules in tests/access/added/: GET /about (public)");
  await see("Stack: Express and SQLite");
  await page.getByText("Text for DESIGN.md").click();
  await see("One table of boards.");
  const proposed = page.getByRole("list", { name: "Proposed requirements" });
  await see("Checked by tests in tests/boards.spec.js", proposed);
  await edit("Strike out launch-container");
  await proposed.getByText("requirement launch-container").waitFor({ state: "detached" });
  await confirm("Approve");
  await see("dropped", row("Requirements", "launch-container"));
  await row("Requirements", "R2").getByRole("link").click();
  await see("tests/boards.spec.js", page.locator(".task"));
});
