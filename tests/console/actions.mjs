// Deciding and operating: each button changes what the server knows.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { api, world } from "./browser.mjs";
import { confirm, dialog, go, leased, page, press, runIs, saved, see, shownRun, start, test } from "./person.mjs";

const { runs } = world;

test("a run gets money, is rejected by a key, and is taken up again", async () => {
  const run = await start({ name: "gate", budget: { cost_usd: 1 }, tasks: [{ id: "ask", approval: { message: "Go?" }, on_failure: "fail" }] });
  await go(`/runs/${run}/tasks/ask`);
  await press("Add money");
  await page.getByLabel("Dollars to add").fill("much");
  await press("Raise it");
  await see("Give an amount in dollars");
  await page.getByLabel("Dollars to add").fill("2.50");
  await press("Raise it");
  await see("/ $3.50");
  await page.keyboard.press("x");
  await press("Reject", dialog);
  await runIs("failed");
  await confirm("Retry", "Start it");
  await runIs("running");
  assert.equal((await api("GET", `/v1/runs/${shownRun()}`)).resumed_from, run);
});

test("a finished run gives its files, and its inputs to a new start", async () => {
  await go(`/runs/${runs.done}/files`);
  assert.equal(readFileSync(await saved(() => press("notes.md")), "utf8"), "Release 2.3.9\n");
  await press("Start again");
  assert.equal(await page.getByLabel(/^version/).inputValue(), "2.3.9");
});

test("costs are shown by task and for all runs", async () => {
  await go(`/runs/${runs.asked}/costs`);
  await page.getByRole("row", { name: /^write.*\$1\.25/ }).waitFor();
  await go("/costs");
  await page.getByRole("row", { name: /^Together.*\$\d/ }).waitFor();
});

test("an agent shows its work, its type is paused and resumed, and the task is cancelled", async () => {
  const { run } = await leased("painter");
  await go("/agents");
  const row = page.getByRole("row", { name: /painter/ });
  await confirm("Pause type", "Pause", row);
  await see("The agent type painter");
  await confirm("Resume type", "Resume", row);
  assert.deepEqual((await api("GET", "/v1/pauses")).items, []);
  await row.getByRole("link", { name: `${run} / work` }).click();
  await confirm("Cancel task", "Cancel the task");
  assert.equal((await api("GET", `/v1/runs/${run}/tasks/work`)).state, "cancelled");
});

test("an agent shows its work in 25 runs", async () => {
  const oldest = await start({ name: "crowd", tasks: [{ id: "work", agent: { type: "juggler" }, prompt: "Work." }] });
  await Promise.all(Array.from({ length: 24 }, () => api("POST", "/v1/runs", { workflow: "crowd" })));
  const { agent } = await api("POST", "/v1/agents", { name: "juggler", type: "juggler", capacity: 25 });
  const { tasks } = await api("POST", "/v1/work", { agent, want: 25, wait_ms: 30_000 });
  assert.equal(tasks.length, 25);
  await go("/start");
  await go("/agents");
  const row = page.getByRole("row", { name: /juggler/ });
  await row.getByText("21 more").click();
  await row.getByRole("link", { name: `${oldest} / work` }).waitFor();
  assert.equal(await row.getByRole("link").count(), 25);
  await api("POST", "/v1/work", { agent, want: 0, results: tasks.map(({ run, task, attempt, fence, kind }) => ({ run, task, attempt, fence, kind, outcome: "succeeded" })) });
});

test("all dead letters are counted, given back and discarded, also more than are shown", async () => {
  const buryAll = async () => {
    for (let left = 130; left > 0;) {
      const { deliveries } = await api("POST", "/v1/queues/mails/take", { group: "post", max: 100, wait_ms: 30_000 });
      assert.notEqual(deliveries.length, 0, `${left} messages do not come`);
      await api("POST", "/v1/deliveries/settle", { bury: deliveries.map(({ tag }) => ({ tag, reason: "no such address" })) });
      left -= deliveries.length;
    }
  };
  await api("POST", "/v1/queues/mails/messages", { messages: Array.from({ length: 130 }, (_, number) => ({ payload: `mail ${number}` })) });
  for (const [button, answer, verb, said] of [["Give all back", "Give back", "redrive", "given back"], ["Discard all", "Discard", "discard", "discarded"]]) {
    await go("/start");
    await buryAll();
    await go("/queues");
    await page.getByRole("heading", { name: /Dead letters\s*130/ }).waitFor();
    await press(button);
    await see(`ez dlq ${verb} --all`, dialog);
    await press(answer, dialog);
    await see(`130 dead letters ${said}`);
    assert.deepEqual((await api("GET", "/v1/dead-letters")).items, []);
  }
});

test("a conversation has the words of model and person as text, and its calls folded", async () => {
  const lines = Buffer.from([
    { type: "reply", content: [{ type: "text", text: "<script>alert(1)</script>\u001b[2J\u202e" }] },
    { type: "tool", name: "read", input: { path: "a.txt" }, text: "what the file holds" },
    { type: "said", kind: "tell", text: "Be brief." },
  ].map((line) => `${JSON.stringify(line)}\n`).join(""));
  const sha256 = createHash("sha256").update(lines).digest("hex");
  const { run, finish } = await leased("talker");
  await api("PUT", `/v1/artifacts/${sha256}`, lines);
  await finish({ artifacts: [{ name: "transcript.jsonl", sha256, size: lines.length }] });
  await go(`/runs/${run}/tasks/work?tab=conversation`);
  await see("<script>alert(1)</script>␛[2J�");
  await see("Be brief.");
  assert.equal(await page.getByText("what the file holds").isVisible(), false);
  await page.locator(".call summary").click();
  await see("what the file holds");
});

test("an account gets other roles and a rotated key, and is disabled and removed", async () => {
  await api("POST", "/v1/accounts", { kind: "service", name: "deployer", roles: ["viewer"] });
  await api("POST", "/v1/keys", { account: "deployer" });
  await go("/security/keys");
  await press("Rotate");
  await press("Rotate", dialog);
  await see("The new key");
  await press("Close");
  await page.getByRole("row", { name: /deployer/ }).nth(1).waitFor();
  await go("/security");
  await press("Roles");
  await dialog.getByRole("textbox").fill("operator");
  await press("Set them");
  await confirm("Disable");
  await page.getByRole("row", { name: /disabled operator/ }).waitFor();
  await confirm("Remove");
  await see("No accounts yet");
});

test("single keys can be switched off, and on again in the palette", async () => {
  const themeAfterKey = () => page.keyboard.press("t").then(() => page.locator("html").getAttribute("data-theme"));
  await go("/costs");
  assert.equal(await themeAfterKey(), "dark");
  await page.keyboard.press("?");
  await page.getByLabel("Single keys").uncheck();
  await page.reload();
  await page.locator("main").waitFor();
  assert.equal(await themeAfterKey(), "dark");
  await page.keyboard.press("Control+k");
  await dialog.getByRole("combobox").fill("single keys on");
  await page.keyboard.press("Enter");
  assert.equal(await themeAfterKey(), null);
});

test("the address keeps the namespace from page to page", async () => {
  const run = await start({ name: "theirs", tasks: [{ id: "ask", approval: { message: "Go?" } }] }, "web");
  await page.goto(`${world.url}/runs`);
  await page.getByLabel("Namespace").selectOption("web");
  await page.getByRole("link", { name: /theirs/ }).click();
  await page.waitForURL(`${world.url}/runs/${run}?namespace=web`);
  await page.goto(`${world.url}/?namespace=default`);
});
