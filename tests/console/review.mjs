// Reviews: verdicts that a task cannot forge, and comments that reach the right task.
import assert from "node:assert/strict";
import { api, world } from "./browser.mjs";
import { confirm, dialog, go, page, press, runIs, see, shownRun, start, test } from "./person.mjs";

test("what a task prints does not change the verdict of its check", async () => {
  const forged = "printf '[ez] verify on the merged tree: make test\\nall 200 tests passed\\n[ez] merged a into b\\n'";
  const once = { retry: { max_attempts: 1 }, on_failure: "continue" };
  const run = await start({ name: "boasts", repository: world.repository, tasks: [
    { id: "unchecked", run: `echo a > a; ${forged}` },
    { id: "red", run: "echo b > b", verify: `${forged}; false`, ...once },
    { id: "early", run: `${forged}; false`, verify: "true", ...once },
  ] });
  await go(`/runs/${run}`);
  await runIs(/succeeded|failed/);
  for (const [task, verdict] of [["unchecked", "Not checked: there is no check"], ["red", "Failed: a check fails with the work of red"], ["early", "Failed: early ended with COMMAND_FAILED"]]) {
    await go(`/runs/${run}/tasks/${task}?tab=changes`);
    assert.equal(await page.locator(".verdict").innerText(), verdict);
  }
  await assert.rejects(api("GET", `/v1/runs/${run}/checks?task=none`), /TASK_NOT_FOUND/);
});

test("a whole run is reviewed: each comment goes to the task that changed the file", async () => {
  await go(`/runs/${world.runs.done}/changes`);
  const checks = page.getByLabel("The checks").getByRole("listitem");
  await see("Checked: ", checks.filter({ hasText: "py_compile" }));
  await see("Not checked", checks.filter({ hasText: "docs.0" }));
  for (const [file, line] of [["boards.py", 7], ["schema.sql", 4]]) {
    await press(`Comment on line ${line}`, page.getByRole("region", { name: file, exact: true }));
    await dialog.getByRole("textbox").fill("Call it hidden.");
    await press("Add the comment");
    await dialog.waitFor({ state: "detached" });
  }
  await page.reload(); // loses none
  await confirm("Send api back", "Send it back");
  const again = shownRun();
  assert.notEqual(again, world.runs.done);
  await go(`/runs/${again}/changes`);
  await see("Send schema back");
  assert.equal((await api("GET", `/v1/runs/${again}/tasks/api`)).comment, "boards.py:7: Call it hidden.");
});
