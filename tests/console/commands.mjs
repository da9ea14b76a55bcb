// The commands that pages show do in a shell what the page would do.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { api, world } from "./browser.mjs";
import { copied, dialog, go, page, press, runIs, test, typed } from "./person.mjs";

test("commands name the namespace that is shown, and that of a start has its inputs and priority", async () => {
  const workflow = { name: "greets", inputs: { whom: { type: "string" } }, tasks: [{ id: "ask", approval: { message: "Go?" } }] };
  await api("POST", "/v1/workflows", { source: JSON.stringify(workflow), namespace: "shop" });
  writeFileSync(`${world.folder}/FILE`, JSON.stringify(workflow));
  await page.goto(`${world.url}/start/greets?namespace=shop`);
  await page.getByLabel(/^whom/).fill("@ada's team");
  await page.getByLabel("Priority").selectOption("high");
  const { run } = JSON.parse(typed(`${await copied(page.locator("form"))} --json`));
  const { priority, inputs } = await api("GET", `/v1/runs/${run}?namespace=shop`);
  assert.deepEqual([priority, inputs], ["high", { whom: "@ada's team" }]);
  await go(`/runs/${run}/tasks/ask`);
  await press("Approve");
  assert.equal(await copied(), `ez approve ${run} ask --namespace shop`);
  typed(await copied());
  await press("Leave it");
  await runIs("succeeded");
  await go("/security");
  assert.equal(await copied(page), "ez account list");
  await page.goto(`${world.url}/?namespace=default`);
});

test("the list of runs has the states and labels of ez ps", async () => {
  await api("POST", "/v1/workflows", { source: JSON.stringify({ name: "sorted", concurrency: { key: "sorted", limit: 2 }, tasks: [{ id: "ask", approval: { message: "Go?" } }] }) });
  const begin = async (labels) => (await api("POST", "/v1/runs", { workflow: "sorted", labels })).run;
  const over = await begin({ team: "a b", env: "prod" });
  await api("POST", `/v1/runs/${over}/cancel`, {});
  const [both, one, third] = [await begin({ team: "a b", env: "prod" }), await begin({ team: "a b" }), await begin({})];
  const shows = async (...runs) => {
    await page.waitForFunction((ids) => [...document.querySelectorAll("table.runs .id")].map((id) => id.textContent).join() === ids, runs.join());
    assert.deepEqual(JSON.parse(typed(`${await copied(page)} --json`)).items.map(({ id }) => id), runs);
  };
  await go("/runs?workflow=sorted");
  for (const [state, ...runs] of [["running", one, both], ["queued", third], ["finished", over], ["all", third, one, both, over]]) {
    await page.getByRole("link", { name: state, exact: true }).click();
    await shows(...runs);
  }
  await page.getByLabel("Label", { exact: true }).fill("team=a b");
  await shows(one, both, over);
  await page.getByLabel("And label 2").fill("env=prod");
  await shows(both, over);
  await page.getByLabel("Label", { exact: true }).fill("");
  await page.waitForURL(/sorted&label=env%3Dprod$/);
  for (const run of [third, one, both]) await api("POST", `/v1/runs/${run}/cancel`, {});
});

test("accounts and keys have their commands", async () => {
  const inShell = async () => {
    typed(await copied());
    await press(/^(Close|Leave it)$/, dialog);
  };
  const account = async () => (await api("GET", "/v1/accounts")).items.find(({ name }) => name === "builder");
  const keys = async () => (await api("GET", "/v1/keys")).items;
  await go("/security");
  await press("Add a service");
  await dialog.getByLabel("Name").fill("builder");
  await dialog.getByLabel("Roles").fill("viewer, operator@shop");
  await inShell();
  assert.deepEqual([(await account()).kind, (await account()).roles.sort()], ["service", ["operator@shop", "viewer"]]);
  await press("Roles");
  await dialog.getByLabel("Roles").fill("");
  await inShell();
  assert.deepEqual((await account()).roles, []);
  await go("/security/keys");
  await press("Make a key");
  await dialog.getByLabel("Account").fill("builder");
  await dialog.getByLabel("What it is for").fill("the night's build");
  await dialog.getByLabel("Scopes").fill("run.*");
  await inShell();
  const [{ id, label, scopes }] = await keys();
  assert.deepEqual([label, scopes], ["the night's build", ["run.*"]]);
  for (const verb of ["Rotate", "Revoke"]) {
    await press(verb, page.getByRole("row", { name: id }));
    await inShell();
  }
  assert.deepEqual((await keys()).map((key) => key.id === id), [false]);
  await go("/security");
  await press("Disable");
  await inShell();
  assert.equal((await account()).state, "disabled");
  await press("Remove");
  await inShell();
  assert.equal(await account(), undefined);
});
