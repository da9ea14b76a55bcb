// A day of jobs on the server of test_job_pages.py. The tests build on each other.
import assert from "node:assert/strict";
import { checkAccess } from "./axe.mjs";
import { api, newContext, settled, world } from "./browser.mjs";
import { browser, confirm, dialog, go, page, press, runIs, see, test, typed } from "./person.mjs";
import { startOnHome } from "./start-job.mjs";

const overview = page.getByLabel("Overview");
const row = (group, job, tab = page) => tab.getByRole("list", { name: group, exact: true }).getByRole("listitem").filter({ has: tab.getByText(job, { exact: true }) });
const file = (name) => page.getByRole("region", { name, exact: true });
const heldAt = (name) => `while test -e ${name} -a -e ${world.hold}; do sleep 0.1; done; python3 -m unittest`;

async function job(title, script, check = "", repository = world.folder) {
  await go("/");
  return startOnHome(page, repository, `${title}\n\nDO[${script}]`, check);
}

async function send(text, within = page) {
  await within.getByLabel("Message to the author").fill(text);
  await press("Send", within);
}

test("a newcomer starts a job, also while the server is still starting", async () => {
  await see("There are no jobs yet");
  await assert.rejects(job("Raise the fee", "", "", "/no/such/place"));
  await see("/no/such/place", page.getByRole("alert"));
  assert.match(await page.getByLabel("What should be done").inputValue(), /^Raise the fee/);
  await checkAccess("newcomer");
  typed(`touch ${world.hold}`);
  let refusals = 1;
  await page.route("**/v1/jobs?*", (route) => (route.request().method() === "POST" && refusals-- > 0 ? route.fulfill({ status: 503 }) : route.continue()));
  await job("Raise the fee", "sed -i s/3/rate/ pay/card.py; echo Fees > NEWS.md", heldAt("NEWS.md"));
  await page.unrouteAll();
  await see("diff ready", row("Working", "r1"));
});

test("its draft is shown and tried while the tests run, and a message reaches the author", async () => {
  await row("Working", "r1").getByRole("link").click();
  await see("2 files", page.getByRole("list", { name: "Progress" }));
  await see("pay/", page.getByRole("navigation", { name: "Changed files" }));
  assert.deepEqual(await page.locator(".diff mark").allInnerTexts(), ["3", "rate"]);
  await press("Try in my files");
  await see("is in your files");
  assert.equal(typed("cat NEWS.md"), "Fees\n");
  await press("Remove the draft from my files");
  await see("Try in my files");
  assert.equal(typed("git status --short"), "");
  await send("Add a tax. DO[echo 7 > tax.txt]");
  await see("Add a tax", page.locator(".message"));
  await checkAccess("at-work");
  typed(`rm ${world.hold}`);
  await runIs("ready");
  await file("tax.txt").waitFor();
});

test("a follow-up keeps the job's name, and its page says each thing once", async () => {
  await press("Comment on line 1", file("tax.txt"));
  await dialog.getByRole("textbox").fill("Say why.");
  await press("Add the comment");
  await see("Send to the author");
  await page.locator("[aria-keyshortcuts=a]").click();
  await see("has not been sent 1 comment", dialog);
  await page.keyboard.press("Escape");
  await send("Add a rate. DO[echo 2 > rate.txt]");
  await see("tax.txt:1: Say why.", overview);
  await file("rate.txt").waitFor();
  await runIs("ready");
  await go("/runs/r2");
  await page.getByRole("heading", { name: "r1 Raise the fee" }).waitFor();
  await see("1 test passes", overview);
  await see("Not done: refunds", overview);
  assert.doesNotMatch(await page.locator("body").innerText(), /token:local|\d\/\d|baseline|unittest/);
  await checkAccess("finished");
  await page.getByText("Evidence").click();
  await see("passed", page.getByLabel("The checks"));
  await checkAccess("evidence");
});

test("a blocked job has its question in the list and on its page, and continues with the reply", async () => {
  const id = await job("Bump the version", String.raw`printf 'Which version?\nEZ-OUTCOME: blocked\n'; exit`);
  await see("Which version?", row("Needs you", id));
  await checkAccess("list");
  await go(`/runs/${id}`);
  await see("Which version?", page.locator(".asked"));
  await checkAccess("blocked");
  await send("DO[echo 2 > VERSION]");
  await runIs("ready");
  await page.locator("[aria-keyshortcuts=a]").press("a");
  await runIs("applied");
  assert.equal(typed("git show HEAD:VERSION"), "2\n");
});

test("a job is applied after the branch has moved, undone, discarded and restored", async () => {
  await go("/");
  await press("Apply", row("Ready", "r1"));
  await see("passes together", row("Applied", "r1"));
  assert.equal(typed("cat tax.txt rate.txt"), "7\n2\n");
  await press("Undo", row("Applied", "r1"));
  await press("Discard", row("Ready", "r1"));
  await press("Restore", row("Discarded", "r1"));
  await row("Ready", "r1").waitFor();
  assert.equal(typed("git ls-files tax.txt rate.txt"), "");
});

test("a row takes a reply, and all ready jobs are applied together", async () => {
  const id = await job("Add a limit", "echo 1 > limit.txt");
  await press("Reply", row("Ready", id));
  await send("DO[seq 3 > limit.txt]", dialog);
  await see("+3", row("Ready", id));
  await see(/^2$/, page.getByRole("link", { name: "Waiting" }));
  await confirm("Apply all", "Apply them");
  for (const one of ["r1", id]) await see("Applied to main", row("Applied", one));
  await see("nothing to decide");
  await checkAccess("applied");
});

test("lines of the person are dropped only with their consent", async () => {
  const id = await job("Lower the tax", "echo 5 > tax.txt");
  await row("Ready", id).waitFor();
  typed("echo 'nine percent' > tax.txt; git commit -qam 'Raise the tax'");
  await press("Apply", row("Ready", id));
  await see("tax.txt:1: nine percent", page.locator("pre"));
  assert.equal(typed("cat tax.txt"), "nine percent\n");
  await checkAccess("consent");
  await press("Apply and change these lines");
  await row("Applied", id).waitFor();
  assert.equal(typed("cat tax.txt"), "5\n");
});

test("unchecked work needs consent, and a working job can be cancelled", async () => {
  const notes = typed("git init -q ../notes; cd ../notes; git config user.name Ada; git config user.email ada@example.org; git commit -qm Start --allow-empty; pwd").trim();
  const id = await job("Count", "echo 'N = 1' > count.py", "", notes);
  await confirm("Apply", "Apply anyway", row("Ready", id));
  await row("Applied", id).waitFor();
  const endless = await job("Wait", "tail -f /dev/null");
  await confirm("Cancel", "Stop the work", row("Working", endless));
  await see("cancelled", row("Discarded", endless));
});

test("the suggested repository stays while another person starts work elsewhere", async () => {
  await go("/");
  await page.getByLabel("What should be done").fill("Count again");
  const suggested = await page.getByLabel("Repository").inputValue();
  assert.notEqual(suggested, "");
  await page.route("**/v1/runs?*", async (route) => {
    const list = await (await route.fetch()).json();
    await route.fulfill({ json: { ...list, items: list.items.map((run) => ({ ...run, repository: "/srv/elsewhere" })) } });
  });
  await page.evaluate(() => dispatchEvent(new Event("online")));
  await page.locator("datalist option[value='/srv/elsewhere']").waitFor({ state: "attached" });
  await settled(page);
  assert.equal(await page.getByLabel("Repository").inputValue(), suggested);
  await page.unrouteAll({ behavior: "wait" });
  await page.reload();
});

test("a review that finds a bug has not failed, and its fix is applied from its page", async () => {
  typed("echo 'def mean(xs): return round(sum(xs) / len(xs))' > mean.py; git commit -qam 'Round means'");
  const { run } = await api("POST", "/v1/jobs", { repository: world.folder, change: { target: "HEAD" }, agent: "other" });
  await see("1 bug", row("Needs you", run));
  await go(`/runs/${run}`);
  const card = page.getByRole("group", { name: "Finding 1" });
  await see("got 0", card);
  await see("ZeroDivisionError", card);
  await confirm("Dismiss", "Dismiss", card);
  await page.getByRole("heading", { name: "1 dismissed" }).waitFor();
  await confirm("Restore", "Restore", card);
  await confirm("Fix", "Fix it", card);
  await see("fix ready", overview);
  assert.deepEqual(await card.getByRole("button", { name: "Fix", exact: true }).all(), []);
  await checkAccess("own-change");
  await press("Apply fix");
  await page.getByRole("heading", { name: "1 fixed" }).waitFor();
  assert.match(typed("cat mean.py"), /if xs/);
});

test("a viewer can only read, and a maintainer gets the command that applies", async () => {
  const id = await job("Add a note", "echo 1 > note.txt");
  for (const name of ["viewer", "maintainer"]) {
    const { invitation } = await api("POST", "/v1/accounts", { kind: "person", name, roles: [name] });
    await api("POST", "/v1/signin/invitation", { invitation, password: world.password });
    const tab = await (await newContext(browser)).newPage();
    await tab.goto(world.url);
    await tab.getByLabel("Name").fill(name);
    await tab.getByLabel("Password").fill(world.password);
    await tab.keyboard.press("Enter");
    await row("Ready", id, tab).waitFor();
    await settled(tab);
    assert.deepEqual(await row("Ready", id, tab).getByRole("button").allInnerTexts(), name === "viewer" ? [] : ["Apply", "Reply", "Discard"]);
    await row("Ready", id, tab).getByRole("link").click();
    await see(/tests? pass/, tab);
    await settled(tab);
    if (name === "viewer") {
      assert.deepEqual(await tab.locator(".decide button, textarea").allInnerTexts(), []);
    } else {
      await press("Apply", tab);
      await see(`ez apply ${id}`, tab.getByRole("dialog"));
    }
    await tab.close();
  }
});
