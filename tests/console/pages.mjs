// The pages over the runs of world.py.
import assert from "node:assert/strict";
import { api, settled, signedIn, world } from "./browser.mjs";
import { browser, confirm, context, go, page, runIs, see, test } from "./person.mjs";

const { runs } = world;

test("the token leaves the address, and a new tab is signed in by the open one", async () => {
  await page.goto(signedIn(`/runs/${runs.ship}`));
  await page.getByRole("heading", { name: /ship/ }).waitFor();
  assert.equal(page.url(), `${world.url}/runs/${runs.ship}`);
  assert.equal(await page.evaluate(() => JSON.stringify(localStorage).includes("token") || document.cookie !== ""), false);
  const tab = await context.newPage();
  await tab.goto(`${world.url}/runs`);
  await tab.getByRole("table", { name: "Runs" }).waitFor();
  await tab.close();
});

test("without a token one signs in, and a wrong one is refused", async () => {
  const other = await browser.newContext();
  const stranger = await other.newPage();
  await stranger.goto(`${world.url}/runs`);
  await stranger.getByLabel("Or paste a token").fill("wrong");
  await stranger.getByRole("button", { name: "Sign in" }).click();
  await stranger.getByText("does not know this token").waitFor();
  await stranger.getByLabel("Or paste a token").fill(world.token);
  await stranger.getByRole("button", { name: "Sign in" }).click();
  await stranger.getByRole("table", { name: "Runs" }).waitFor();
  await other.close();
});

test("home tells what waits, runs and went wrong", async () => {
  await go("/");
  await page.getByText("Release 2.4.0? The notes have 1 line.").waitFor();
  await page.getByRole("table", { name: "Runs under way" }).getByText("migrate-tenants").waitFor();
  await page.getByRole("table", { name: "Runs that failed today" }).getByText("import-orders").waitFor();
});

test("lists are filtered, and the address keeps the filter", async () => {
  await go("/runs");
  await page.getByRole("link", { name: "failed", exact: true }).click();
  await page.waitForURL(/state=failed/);
  const rows = page.getByRole("table", { name: "Runs" }).locator("tbody tr");
  await page.waitForFunction(() => document.querySelectorAll("table tbody tr").length === 1);
  assert.match(await rows.first().innerText(), /import-orders/);
  await go("/runs?state=failed&workflow=ship");
  await page.getByText("No run is like this").waitFor();
  await page.getByLabel("Search runs").fill("no-such-run");
  await page.waitForURL(/text=no-such-run/);
});

test("a run shows its graph, and a task its reason, log, check and changes", async () => {
  await go(`/runs/${runs.ship}`);
  await page.getByRole("group", { name: /Graph/ }).getByRole("link", { name: /^Filter archived/ }).click();
  await page.waitForURL(/tasks\/api/);
  await page.getByRole("log").getByText("reading boards.py, pass 3").waitFor();
  await page.getByRole("link", { name: "Changes", exact: true }).last().click();
  await page.getByText("return [board for board in boards if not board.archived]").waitFor();
  await page.getByLabel("The check").getByText("1 file compiled", { exact: true }).waitFor();
  await page.getByRole("button", { name: "Side by side" }).click();
  await page.locator("table.diff.split td.removed").getByText("return boards").waitFor();
});

test("the changes of a run are those of all its tasks", async () => {
  await go(`/runs/${runs.ship}/changes`);
  for (const file of ["boards.py", "docs/boards-de.md", "schema.sql"]) await page.getByRole("region", { name: file, exact: true }).waitFor();
});

test("each attempt has its log and why it failed", async () => {
  await go(`/runs/${runs.broken}/tasks/check`);
  const attempts = page.getByRole("list", { name: "Attempts" });
  await attempts.getByText("Attempt 1").click();
  await page.waitForURL(/attempt=1/);
  await page.getByRole("log").getByText("expected 12, got 11").waitFor();
  assert.equal(await page.getByRole("log").locator(".ink1").first().innerText(), "expected 12, got 11");
});

test("a merge that does not fit shows its lines, and the branch to take over", async () => {
  await go("/waiting");
  const item = page.locator("article", { hasText: "reformat" });
  await item.getByText("What conflicts").click();
  await item.getByText("numbers.txt").first().waitFor();
  assert.deepEqual((await item.locator("figure pre").allInnerTexts()).slice(0, 3), ["ten", "10", "TEN"]);
  await item.getByRole("link", { name: "Review" }).click();
  await page.waitForURL(/capitals/);
  await confirm("Take over", "Copy the first");
  assert.ok((await page.evaluate(() => navigator.clipboard.readText())).includes(` ez/${runs.clash}.tasks/capitals.1 `));
});

test("a task is retried by another agent, which is told something while it works", async () => {
  const { agent } = await api("POST", "/v1/agents", { name: "android", type: "android" });
  await go(`/runs/${runs.clash}/tasks/capitals`);
  await page.getByRole("button", { name: "Retry" }).click();
  await page.getByRole("dialog").getByRole("combobox").selectOption("android");
  await page.getByRole("dialog").getByText(`ez retry ${runs.clash} capitals --agent android`).waitFor();
  await page.getByRole("button", { name: "Try again" }).click();
  const work = await api("POST", "/v1/work", { agent, want: 1, wait_ms: 30_000 });
  assert.equal(work.tasks[0].task, "capitals");
  await page.getByRole("button", { name: "Tell" }).waitFor();
  await confirm("Take over", "Copy it");
  assert.equal(await page.evaluate(() => navigator.clipboard.readText()), `ez attach ${runs.clash} capitals`);
  await page.getByRole("button", { name: "Tell" }).click();
  await page.getByLabel("Your words").fill("Keep the word.");
  await page.getByRole("dialog").getByRole("button", { name: "Tell" }).click();
  await page.getByText("The agent has your message").waitFor();
  assert.equal((await api("GET", `/v1/runs/${runs.clash}/tasks/capitals/conversation`)).items.at(-1).text, "Keep the word.");
});

test("an agent's question is answered by one of its choices", async () => {
  await go("/waiting");
  const item = page.locator("article", { hasText: "Which database" });
  await item.getByRole("button", { name: "SQLite" }).click();
  await page.getByRole("dialog").getByRole("button", { name: "Answer" }).click();
  await item.waitFor({ state: "detached" });
  assert.equal((await api("GET", `/v1/runs/${runs.question}/tasks/store/conversation`)).items.at(-1).text, "SQLite");
});

test("a description becomes a plan, which is edited and started", async () => {
  await go("/start");
  await page.getByRole("link", { name: "Plan from a description" }).click();
  await page.getByLabel("What is wanted").fill("a shop");
  await page.getByRole("button", { name: "Make a plan" }).click();
  await page.getByRole("table", { name: "Planned tasks" }).getByText("ground").waitFor();
  const file = page.getByLabel("The workflow file");
  const planned = await file.inputValue();
  await file.fill(planned.replace("dependencies", "dependancies"));
  await page.reload(); // loses nothing
  await page.getByRole("button", { name: "Register and go on" }).click();
  await page.getByRole("alert").getByText("dependancies").waitFor();
  await file.fill(planned.replace("name: a-shop", "name: bakery"));
  await page.getByRole("button", { name: "Register and go on" }).click();
  await page.getByLabel(/^repo/).fill(world.repository);
  await page.getByRole("button", { name: "Start the run" }).click();
  await page.waitForURL(/\/runs\/r\d+$/);
  await page.getByRole("heading", { name: /a shop/ }).first().waitFor();
  await see("bakery");
});

test("health shows its checks, and an alert is silenced and heard again", async () => {
  await go("/health");
  await page.getByRole("table", { name: "Checks" }).getByText("disk").first().waitFor();
  const alert = page.locator("article", { hasText: "LettersDied" });
  await alert.getByRole("button", { name: "Silence" }).click();
  await page.getByRole("dialog").getByRole("button", { name: "Silence" }).click();
  await alert.getByText("silenced").waitFor();
  await page.getByRole("table", { name: "Silences" }).getByRole("button", { name: "End" }).click();
  await page.getByRole("button", { name: "End it" }).click();
  await alert.getByText("firing").waitFor();
});

test("approving lets the run go on, live", async () => {
  await go(`/runs/${runs.ship}/tasks/release`);
  await page.getByRole("button", { name: "Approve" }).click();
  await page.getByRole("dialog").getByLabel("Comment").fill("ship it");
  await page.getByRole("dialog").getByText(`ez approve ${runs.ship} release --comment 'ship it'`).waitFor();
  await page.getByRole("dialog").getByRole("button", { name: "Approve" }).click();
  await runIs("succeeded");
  assert.equal((await api("GET", `/v1/runs/${runs.ship}/tasks/release`)).comment, "ship it");
});

test("a run is paused, resumed and cancelled", async () => {
  await go(`/runs/${runs.long}`);
  for (const [button, answer, state] of [["Pause", "Pause", "paused"], ["Resume", "Resume", "running"], ["Cancel", "Cancel the run", "cancelled"]]) {
    await confirm(button, answer);
    await runIs(state);
  }
  assert.equal((await api("GET", `/v1/runs/${runs.long}`)).state, "cancelled");
});

test("comments on lines send a task back, and its agent reads them", async () => {
  await go(`/runs/${runs.asked}/tasks/write?tab=changes`);
  await page.getByRole("button", { name: "Comment on line 1", exact: true }).first().click();
  await page.getByLabel("What should be different").fill("Say hello to <everybody>.");
  await page.getByRole("button", { name: "Add the comment" }).click();
  await page.getByRole("button", { name: "Send write back" }).click();
  await page.getByRole("dialog").getByRole("button", { name: "Send it back" }).click();
  await page.getByText("write is done again").waitFor();
  const { agent } = await api("POST", "/v1/agents", { name: "robot", type: "robot" });
  const work = await api("POST", "/v1/work", { agent, want: 1, wait_ms: 30_000 });
  assert.match(work.tasks[0].prompt, /A person says about this task:\n\nhello\.txt:1: Say hello to <everybody>\./);
});

test("a form of the workflow's inputs starts a run", async () => {
  await go("/start");
  await page.getByRole("link", { name: "ship" }).click();
  await page.getByRole("button", { name: "Start the run" }).click(); // the repository is missing: the browser says so
  await page.getByLabel(/^repo/).fill("/no/such/place");
  await page.getByRole("button", { name: "Start the run" }).click();
  await page.getByRole("alert").getByText("/no/such/place").waitFor();
  await page.getByLabel(/^repo/).fill(world.repository);
  await page.getByLabel(/^version/).fill("3.0.0");
  await page.getByRole("button", { name: "Start the run" }).click();
  await page.waitForURL(/\/runs\/r\d+$/);
  const run = await api("GET", `/v1/runs/${page.url().split("/").pop()}`);
  assert.deepEqual(run.inputs, { languages: ["en", "de", "fr"], repo: world.repository, version: "3.0.0" });
  await api("POST", `/v1/runs/${run.id}/cancel`);
});

test("dead letters are given back and discarded, and topics paused", async () => {
  await go("/queues");
  const letter = page.locator("article", { hasText: "no such customer" });
  await letter.getByRole("button", { name: "Give back" }).click();
  await page.getByRole("dialog").getByRole("button", { name: "Give back" }).click();
  await page.getByText("No message has died").waitFor();
  const { deliveries: [{ tag }] } = await api("POST", "/v1/queues/orders.new/take", { group: "billing", wait_ms: 30_000 });
  await api("POST", "/v1/deliveries/settle", { bury: [{ tag, reason: "no such customer" }] });
  await page.getByRole("row", { name: /orders\.new/ }).getByRole("button", { name: "Pause" }).click();
  await page.getByRole("dialog").getByRole("button", { name: "Pause" }).click();
  await page.getByRole("row", { name: /orders\.new/ }).getByRole("button", { name: "Resume" }).waitFor();
  await confirm("Discard", "Discard", letter);
  await see("No message has died");
});

test("schedules are paused and triggered", async () => {
  await go("/schedules");
  const row = page.getByRole("row", { name: /nightly/ });
  await row.getByRole("button", { name: "Pause" }).click();
  await page.getByRole("dialog").getByRole("button", { name: "Pause" }).click();
  await row.getByRole("button", { name: "Resume" }).waitFor();
  await row.getByRole("button", { name: "Run now" }).click();
  await page.getByRole("dialog").getByRole("button", { name: "Start it" }).click();
  await page.waitForURL(/\/runs\/r\d+$/);
});

test("keys and the palette do what buttons do", async () => {
  await go("/");
  await page.getByRole("table", { name: "Runs under way" }).waitFor();
  await page.keyboard.press("g");
  await page.keyboard.press("r");
  await page.waitForURL(`${world.url}/runs`);
  await page.getByRole("table", { name: "Runs" }).waitFor();
  await page.keyboard.press("j");
  await page.keyboard.press("Enter");
  await page.waitForURL(/\/runs\/r\d+$/);
  await page.keyboard.press("Control+k");
  await page.getByRole("combobox").fill(runs.broken);
  await page.getByRole("option", { name: new RegExp(`nightly-checks ${runs.broken}`) }).waitFor();
  await page.keyboard.press("Enter");
  await page.waitForURL(`${world.url}/runs/${runs.broken}`);
  await page.getByRole("table", { name: "Tasks" }).waitFor();
  await page.keyboard.press("?");
  await page.getByRole("heading", { name: "Keys" }).waitFor();
  await page.keyboard.press("Escape");
});

test("hostile texts stay texts", async () => {
  await page.evaluate(() => { window.alert = () => { document.title = "owned"; }; });
  const places = ["", "/tasks/write", "/tasks/write?tab=changes", "/tasks/write?tab=result", "/tasks/ask", "/changes", "/files", "/about", "/costs"].map((view) => `/runs/${runs.hostile}${view}`);
  places.push(...["", "?tab=changes", "?tab=result"].map((tab) => `/runs/${runs.commit}/tasks/capitals${tab}`), `/runs/${runs.commit}/changes`);
  for (const path of [...places, "/waiting", "/", "/runs?text=%3Cimg%20src%3Dx%20onerror%3Dalert(1)%3E", "/start", "/start/hostile", "/runs/%3Cscript%3E"]) {
    await go(path);
    await settled(page);
    const seen = await page.evaluate(() => ({ title: document.title, strange: document.querySelectorAll("#page script, #page iframe, #page [onerror], #page [onload], #page img:not([src='/console/icon.svg'])").length }));
    assert.doesNotMatch(seen.title, /owned/, path);
    assert.equal(seen.strange, 0, path);
    assert.doesNotMatch(await page.locator("#page").textContent(), /[\u0007\u001b\u202e]/, path);
  }
  await go(`/runs/${runs.commit}/tasks/capitals`);
  await see("<script>document.title='owned'</script>", page.locator("figure"));
  await go(`/runs/${runs.hostile}/tasks/write`);
  await page.getByRole("log").getByText("<script>document.title='owned'</script>").first().waitFor();
});

test("the page comes back by itself when the server was away", async () => {
  await go(`/runs/${runs.broken}`);
  await page.getByRole("table", { name: "Tasks" }).waitFor();
  await context.setOffline(true);
  await page.keyboard.press("g");
  await page.keyboard.press("a");
  await page.getByText("The server does not answer").first().waitFor();
  await context.setOffline(false);
  await page.getByRole("table", { name: "Agents" }).waitFor();
});
