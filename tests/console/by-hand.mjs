// Taking over: the steps that the page names are typed as they stand, for a repository by path and by address.
import assert from "node:assert/strict";
import { api, world } from "./browser.mjs";
import { dialog, go, page, press, runIs, see, start, test, typed } from "./person.mjs";

async function steps() {
  await dialog.waitFor();
  const commands = await dialog.locator(".steps code").allInnerTexts();
  await press("Leave it");
  return commands;
}

// A run whose task `late` is done by the test, on top of main: it does not fit what `early` has merged.
async function clash(name, repository) {
  const run = await start({ name, repository, tasks: [
    { id: "early", run: "echo early > word" }, { id: "late", dependencies: ["early"], agent: { type: name }, prompt: "Write a word." },
  ] });
  const { agent } = await api("POST", "/v1/agents", { name, type: name });
  const [{ task, attempt, fence, kind }] = (await api("POST", "/v1/work", { agent, want: 1, wait_ms: 30_000 })).tasks;
  const branch = `ez/${run}.tasks/late.1`;
  const commit = typed(`git clone -q ${world.repository} late-${run}; cd late-${run}; echo late > word; git add word; git commit -qm late
    git push -q "$(ez fetch ${run} --where)" HEAD:refs/heads/${branch}; git rev-parse HEAD`).trim();
  await api("POST", "/v1/work", { agent, want: 0, results: [{ run, task, attempt, fence, kind, outcome: "succeeded", branch, commit, changed_files: 1 }] });
  return run;
}

for (const [kind, repository] of [["path", world.repository], ["address", `file://${world.repository}`]]) {
  test(`a conflict is settled by hand, in a repository by ${kind}`, async () => {
    const name = `by-${kind}`;
    const run = await clash(name, repository);
    await go(`/runs/${run}/tasks/late`);
    await page.locator("figure").first().waitFor();
    await go("/waiting");
    await press("Take over", page.locator("article", { hasText: name }));
    const [get, merge, ...others] = await steps();
    typed([get, `${merge} || grep '<<<<' word`, "echo both > word", "git commit -qam settled", ...others].join("\n"));
    await go(`/runs/${run}`);
    await runIs("succeeded");
    assert.match((await api("GET", `/v1/runs/${run}/changes`)).files[0].patch, /\+both/);
    await press("Copy the command that gets it");
    const branch = await page.evaluate(() => navigator.clipboard.readText());
    assert.equal(typed(`git clone -q ${world.repository} ${name} && cd ${name}\n${branch} > /dev/null\ngit show ez/${run}:word`), "both\n");
  });

  test(`what a failed task left is taken over, in a repository by ${kind}`, async () => {
    const once = { retry: { max_attempts: 1 }, on_failure: "continue" };
    const run = await start({ name: "gives-up", repository, tasks: [{ id: "half", run: "echo half > work; false", ...once }, { id: "idle", run: "false", ...once }] });
    await go(`/runs/${run}/tasks/half`);
    await runIs(/succeeded|failed/);
    await press("Take over");
    assert.equal(typed(`{ ${await steps()}; } > /dev/null\ngit branch --show-current; cat work`), `by-hand/${run}-half\nhalf\n`);
    await go(`/runs/${run}/tasks/idle`);
    await page.getByRole("region", { name: "Task idle" }).waitFor();
    await press("Take over");
    await see("left no work");
  });
}
