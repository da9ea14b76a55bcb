// From an issue or a sentence to a pull request, over the runs and people of test_team.py.
import assert from "node:assert/strict";
import { api, settled, visit, world } from "./browser.mjs";
import { browser, go, leased, page, press, runIs, see, shownRun, start, test } from "./person.mjs";

const { runs } = world;
const asks = (name, message) => ({ name, tasks: [{ id: "ask", approval: { message } }] });

async function tabOf(name) {
  const tab = await browser.newPage();
  tab.setDefaultTimeout(45_000);
  await tab.goto(world.url);
  await tab.getByLabel("Name").fill(name);
  await tab.getByLabel("Password").fill(world.password);
  await tab.keyboard.press("Enter");
  await tab.getByRole("link", { name: `Signed in as ${name}` }).waitFor();
  return tab;
}

test("runs from issues have titles and links, and their ends look different", async () => {
  await see("Totals are rounded twice", page.getByRole("table", { name: "Runs that wait for review" }));
  await page.goto(`${world.url}/pulls`);
  const shapes = new Set();
  for (const [title, word] of [["Retry uploads", "merged"], ["Drop the old importer", "rejected"], ["Totals are rounded twice", "waits for review"]]) {
    const row = page.getByRole("row", { name: title });
    assert.equal(await row.locator(".state").textContent(), word);
    for (const name of [/^Issue #\d+/, new RegExp(`^PR #\\d+ ${word}`)]) assert.ok((await row.getByRole("link", { name }).getAttribute("href")).startsWith(world.forge));
    await see("ada (main)", row);
    shapes.add(await row.locator(".state path").getAttribute("d"));
  }
  assert.equal(shapes.size, 3);
  await page.getByRole("link", { name: "rejected", exact: true }).click();
  await page.getByRole("row", { name: "Retry uploads" }).waitFor({ state: "detached" });
  await go("/triggers");
  await see("3 started", page.locator("article", { hasText: "The label “ez”" }));
  await see(world.forge, page.getByRole("table", { name: "Forges" }));
});

test("a run leaves unused rounds out, and a task begins with its agent's summary", async () => {
  await go(`/runs/${runs.open}/tasks/change`);
  await runIs("waits for review");
  assert.equal(await page.getByRole("table", { name: "Tasks" }).getByText("Wait for review").count(), 1);
  const summary = page.getByRole("group", { name: "Summary" });
  assert.equal(await summary.locator("li strong").innerText(), "retried");
  assert.ok((await summary.boundingBox()).y < 300);
  await see("The pause doubles", page.locator(".turn.agent li"));
});

test("a working agent is read live, and its Markdown runs and loads nothing", async () => {
  const { run, print, finish } = await leased("writer");
  await go(`/runs/${run}/tasks/work`);
  await see("The agent has said nothing yet");
  await print('I read **one** file.\n[ez] > Read {"file_path":"boards.py"}\n');
  const talk = page.getByRole("log", { name: "Conversation" });
  await see("boards.py", talk.locator(".call summary"));
  assert.equal(await talk.locator("strong").innerText(), "one");
  assert.doesNotMatch(await page.locator("section.task").innerText(), /\dT\d\d:|file_path/);
  const text = [
    "<script>document.title='owned'</script> <img src=x onerror=alert(1)>", "[a](javascript:alert(1)) [b](java&#115;cript:alert(1)) [c](/security) [d](data:image/png;base64,AA) setup.py",
    `![chart](${world.forge}/chart.png) &#x202e;turned`, "| a | b |\n| - | - |\n| 1 | 2 |", `${"*".repeat(3000)}deep${"*".repeat(3000)}`,
  ].join("\r\n\r\n");
  await finish({ output: { summary: text } });
  const summary = page.getByRole("group", { name: "Summary" });
  await see("<script>document.title='owned'</script>", summary);
  assert.deepEqual(await summary.locator("a").evaluateAll((links) => links.map((link) => link.href)), [`${world.forge}/chart.png`]);
  assert.equal(await summary.locator("script, img").count(), 0);
  assert.deepEqual(await summary.locator("td").allInnerTexts(), ["1", "2"]);
  assert.match(await summary.textContent(), /\ufffdturned.*deep/);
});

test("a failure is headed by its test", async () => {
  const verify = "echo 'FAILED tests/test_total.py::test_rounding - assert 11 == 12'; exit 2";
  const run = await start({ name: "red", repository: world.repository, tasks: [{ id: "fix", run: "echo a > a.txt", verify, retry: { max_attempts: 1 }, on_failure: "fail" }] });
  await go(`/runs/${run}/tasks/fix`);
  await see("test_rounding", page.getByRole("list", { name: "Failed tests" }));
  await go(`/runs/${run}`);
  await see("test_rounding", page.locator(".of-run"));
  await see("0/1");
});

test("what waits for a person is what they may decide, in all their namespaces", async () => {
  const theirs = await start(asks("release", "Release **2.4**?"), "web");
  await start(asks("payroll", "Pay?"), "finance");
  await api("POST", "/v1/workflows", { source: JSON.stringify(asks("own", "Mine?")) });
  const mia = await tabOf("mia");
  await visit(mia, "/start/own");
  await press("Start the run", mia);
  await mia.getByRole("table", { name: "Tasks" }).getByRole("link").click();
  await see(/someone else to decide.*four-eyes/, mia);
  assert.equal(await mia.getByRole("button", { name: "Approve" }).count(), 0);
  const own = new URL(mia.url()).pathname;

  const vic = await tabOf("vic");
  await see(/^0$/, vic.getByRole("link", { name: "Waits for you" }));
  assert.equal(await vic.getByLabel("What should be done").count(), 0);
  await visit(vic, own);
  await see("someone else to decide", vic);
  assert.deepEqual(await vic.locator(".buttons button").allInnerTexts(), []);
  await vic.close();

  await visit(mia, "/health");
  await see("shown to administrators", mia);
  assert.equal(await mia.getByRole("alert").count(), 0);
  await mia.goto(world.url);
  await see(/^1$/, mia.getByRole("link", { name: "Waits for you" }));
  await mia.getByRole("link", { name: "release / ask" }).click();
  await mia.waitForURL(/namespace=web/);
  await see("2.4", mia.locator("section.task strong"));
  await mia.goBack();
  await press("Approve", mia.locator("article"));
  const question = mia.getByRole("dialog");
  await see("2.4", question.locator("strong"));
  await see(`ez approve ${theirs} ask --namespace web`, question);
  await press("Approve", question);
  await see("nothing to decide", mia);
  assert.equal((await api("GET", `/v1/runs/${theirs}/tasks/ask?namespace=web`)).decided_by, "user:mia");
  await mia.close();
});

test("a sentence on Home starts work, and a refusal keeps it", async () => {
  await go("/");
  await page.getByLabel("What should be done").fill("Export boards as CSV");
  const repository = page.getByLabel("Repository");
  assert.equal(await repository.inputValue(), world.repository);
  assert.deepEqual(await page.getByLabel("Run as").locator("option").allInnerTexts(), ["a job", "a goal", "change"]);
  await page.getByLabel("Run as").selectOption("change");
  await repository.fill("/no/such/place");
  await press("Start work");
  await see("/no/such/place", page.getByRole("alert"));
  await repository.fill(world.repository);
  await press("Start work");
  await page.getByRole("heading", { name: "Export boards as CSV" }).waitFor();
  assert.deepEqual((await api("GET", `/v1/runs/${shownRun()}`)).inputs, { repo: world.repository, wish: "Export boards as CSV" });

  await go("/");
  await page.getByLabel("What should be done").fill("A todo list");
  await page.getByLabel("Run as").selectOption("a goal");
  await page.getByLabel("Budget").fill("3");
  await settled(page);
  await press("Start work");
  await page.getByRole("navigation", { name: "Of this run" }).getByRole("link", { name: "Plan", exact: true }).waitFor();
  assert.equal((await api("GET", `/v1/runs/${shownRun()}`)).budget_microusd, 3_000_000);
});
