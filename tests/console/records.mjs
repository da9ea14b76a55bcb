// Comments that colleagues share, and the costs of a period.
import assert from "node:assert/strict";
import { api, world } from "./browser.mjs";
import { browser, confirm, copied, go, leased, page, see, shownRun, start, test, typed } from "./person.mjs";

test("stored comments are seen by a colleague, and none is lost when they do not fit into one message", async () => {
  const run = await start({ name: "commented", repository: world.repository, tasks: [{ id: "count", run: "seq 3 > three.txt" }] });
  typed(`ez follow ${run}`);
  const comment = (line, quote, text) => api("POST", `/v1/runs/${run}/comments`, { task: "count", path: "three.txt", line, quote, text });
  await comment(1, "1", `Write <b>one</b>. ${"ä".repeat(1400)}`);
  await comment(2, "an older line", `Outdated. ${"ö".repeat(1400)}`);

  const key = typed("ez account add onlooker --service --role viewer >&2; ez key create onlooker").trim();
  const viewer = await browser.newPage();
  await viewer.goto(`${world.url}/runs/${run}/changes#token=${key}`);
  await see("Write <b>one</b>.", viewer.locator("table.diff"));
  await see("the owner", viewer.locator("table.diff"));
  assert.equal(await viewer.getByText("Outdated.").count(), 1);
  assert.equal(await viewer.getByRole("button", { name: /Comment on line|Send count back|Delete the comment/ }).count(), 0);
  await viewer.close();

  await go(`/runs/${run}/changes`);
  await confirm("Send count back", "Send it back");
  const again = shownRun();
  assert.match((await api("GET", `/v1/runs/${again}/tasks/count`)).comment, /^three\.txt:1: Write <b>one<\/b>\. ä+$/);
  await go(`/runs/${run}/changes`);
  await see(`sent to ${again}`, page.locator("table.diff"));
  await go(`/runs/${again}/changes`);
  await see("Outdated.");
  await confirm("Delete the comment", "Delete it");
  assert.deepEqual((await api("GET", `/v1/runs/${again}/comments`)).items, []);
});

test("the costs of a period are those that its command prints", async () => {
  await (await leased("spender")).finish({ cost_microusd: 2_000_000 });
  await go("/costs");
  await page.getByRole("link", { name: "7 days" }).click();
  await see("the owner", page.getByRole("table", { name: "By person" }));
  await see(world.repository, page.getByRole("table", { name: "By repository" }));
  const total = await page.locator(".cost-total strong").innerText();
  assert.ok(typed(await copied(page.locator(".of-page"))).endsWith(`cost ${total}.\n`));
  await page.getByLabel("To", { exact: true }).fill("2020-01-31");
  await see("must begin before it ends");
  await page.getByLabel("From", { exact: true }).fill("2020-01-01");
  await see("No run that started in this period");
});
