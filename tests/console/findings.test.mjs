// From flagged work to a decision, over the run of test_findings.py. The tests build on each other.
import assert from "node:assert/strict";
import { opened, testAccess } from "./axe.mjs";
import { api, world } from "./browser.mjs";
import { confirm, dialog, go, page, press, runIs, see, start, test } from "./person.mjs";

const findings = page.getByRole("list", { name: "Findings" });
const file = (name) => page.getByRole("region", { name, exact: true });
const paths = () => page.locator(".file > header code").allInnerTexts();

async function onScreen(locator) {
  await page.waitForFunction((element) => {
    const { top, bottom } = element.getBoundingClientRect();
    return top >= 0 && bottom <= innerHeight;
  }, await locator.elementHandle());
}

async function decide(key, answer) {
  await page.locator(`.decide [aria-keyshortcuts=${key}]`).waitFor();
  await page.keyboard.press(key);
  await press(answer, dialog);
  await dialog.waitFor({ state: "detached" });
}

test("work that waits needs review, and opens with its findings and its diff", async () => {
  await see("needs review", page.locator("table.runs .badge"));
  await page.getByRole("link", { name: "Review", exact: true }).click();
  await runIs("needs review");
  await onScreen(findings);
  await see("Means are rounded.", page.getByLabel("Overview"));
  assert.deepEqual(await paths(), ["shop.py", "a_test.py", "CHANGES.md"]);
  assert.equal(await file("CHANGES.md").locator("table").count(), 0);
});

test("a finding is one click from its lines, also in a viewed file and outside of the diff", async () => {
  await press("Unfold CHANGES.md");
  await file("a_test.py").getByLabel("Viewed").check();
  await findings.getByText("test_half").first().click();
  await onScreen(page.locator("tr.removed .meant", { hasText: "def test_half" }));
  await findings.getByText("report.py").click();
  await onScreen(page.locator(".pinned .meant", { hasText: "return shop.mean([])" }));
  await press("Fold CHANGES.md");
});

test("a probe has both outputs, and the reviewer's text stays text", async () => {
  const [before, after] = await file("shop.py").locator("figure").allInnerTexts();
  assert.match(before, /passes\s+got 0/);
  assert.match(after, /With the change: fails[^]*ZeroDivisionError/);
  await see("**Bold** <img");
  assert.equal(await page.locator("main :is(img, script)").count(), 0);
});

testAccess([opened(`/runs/${world.run}/changes`, () => findings.waitFor())]);

test("sent back, only what has changed is to be read again", async () => {
  await press("Comment on line 2", file("shop.py"));
  await dialog.getByRole("textbox").fill("Say why.");
  await press("Add the comment");
  await see("Send change back");
  await file("shop.py").getByLabel("Viewed").check();
  await decide("c", "Send it back");
  await see("Prices are whole", file("shop.py"));
  await page.reload();
  assert.deepEqual([await file("shop.py").getByLabel("Viewed").isChecked(), await file("a_test.py").getByLabel("Viewed").isChecked()], [false, true]);
  await press("Since my last look");
  await see(/^since your last look/);
  assert.deepEqual(await page.locator("tr.added .code, tr.removed .code").allInnerTexts(), ["# Prices are whole."]);
});

test("one key approves and applies", async () => {
  await decide("a", "Approve and apply");
  await see("applied", page.getByLabel("Overview"));
});

test("a large change is drawn as it is read, becomes a pull request, and is discarded", async () => {
  await go(`/runs/${await start({ name: "many", repository: world.repository, tasks: [{ id: "write", run: "for n in $(seq 100 199); do seq $n 220 > $n.csv; done" }] })}/changes`);
  await runIs("succeeded");
  await page.getByText("Source 100").click();
  assert.ok((await paths()).length < 20);
  await page.locator("details.contents").getByRole("link", { name: "180.csv" }).click();
  await onScreen(file("180.csv").getByText("200", { exact: true }));
  await decide("p", "Open it");
  await see(/PR #\d+/, page.getByLabel("Overview"));
  await decide("d", "Discard");
  await see("branch deleted");
});

test("a finding of a person's review is dismissed, restored and handed to an agent", async () => {
  const { run } = await api("POST", "/v1/jobs", { repository: world.repository, change: { target: "HEAD" }, review: false, verify: "python3 -B -m unittest a_test" });
  await go(`/runs/${run}/changes`);
  const card = page.getByRole("group", { name: "Finding 1" });
  await see("behaviour changed", card);
  await confirm("Dismiss", "Dismiss", card);
  await see("dismissed", card);
  await confirm("Restore", "Restore", card);
  await confirm("Fix", "Fix it", card);
  await page.getByRole("link", { name: "See the fix" }).click();
  await see("This fixes a finding");
});
