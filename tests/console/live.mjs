// Pages stay true while things change elsewhere, also after a break.
import assert from "node:assert/strict";
import { api, settled, signedIn, world } from "./browser.mjs";
import { browser, context, go, page, press, runIs, see, start, test } from "./person.mjs";

const waits = (name) => start({ name, budget: { cost_usd: 1 }, tasks: [{ id: "ask", approval: { message: `May ${name} go on?` } }] });
const approve = (run) => api("POST", `/v1/runs/${run}/tasks/ask/approve`, {});
const streamOf = (run) => new RegExp(`/runs/${run}/events`);
const FEED = /\/v1\/events/;
// A browser without a screen never hides a tab.
const hide = (hidden, tab = page) => tab.evaluate((value) => {
  Object.defineProperty(document, "hidden", { value, configurable: true });
  document.dispatchEvent(new Event("visibilitychange", { bubbles: true }));
}, hidden);

// Another browser, in which timers of these lengths never end: lists are polled after 5 s, or after 30 s.
async function withoutPolls(...lengths) {
  const other = await browser.newContext();
  other.setDefaultTimeout(45_000);
  await other.addInitScript((never) => {
    const { setTimeout } = window;
    window.setTimeout = (act, ms) => setTimeout(act, never.includes(ms) ? 2 ** 30 : ms);
  }, lengths);
  return other;
}

async function listIn(other, workflow) {
  const tab = await other.newPage();
  await tab.goto(signedIn(`/runs?workflow=${workflow}`));
  await see("No run is like this", tab);
  return tab;
}
const listed = (run, tab) => tab.getByRole("row", { name: new RegExp(`\\b${run}\\b`) }).waitFor();

test("a run that was opened without a network comes with it, and shows what has no event", async () => {
  const run = await waits("offline");
  await context.setOffline(true);
  await go(`/runs/${run}`);
  await see("The server does not answer");
  await context.setOffline(false);
  await runIs("running");
  await settled(page);
  await api("POST", `/v1/runs/${run}/budget`, { add_microusd: 1_000_000 });
  await see("/ $2.00");
});

test("a hidden tab gives its stream back, tells the desktop what waits, and catches up", async () => {
  const run = await waits("hidden");
  await page.evaluate(() => {
    window.Notification = class extends Notification {
      constructor(...given) { window.notice = super(...given); }
    };
  });
  await go("/waiting");
  await press("Notify me");
  await see("Stop notifying me");
  await Promise.all([page.waitForResponse(streamOf(run)), go(`/runs/${run}`)]);
  await settled(page);
  await Promise.all([page.waitForEvent("requestfailed", (request) => streamOf(run).test(request.url())), hide(true)]);
  try {
    await approve(run);
    await waits("news");
    await page.waitForFunction(() => window.notice?.body === "May news go on?");
  } finally {
    await hide(false);
  }
  await runIs("succeeded");
});

test("a longer list loses no run when a new one comes", async () => {
  const oldest = await waits("many");
  await Promise.all(Array.from({ length: 52 }, () => api("POST", "/v1/runs", { workflow: "many" })));
  await go("/runs?workflow=many");
  await press("Show more");
  const row = (run) => page.getByRole("row", { name: new RegExp(`many ${run}\\b`) });
  await row(oldest).waitFor();
  await approve(oldest);
  const newest = await waits("many");
  await hide(false);
  await row(newest).waitFor();
  await see("succeeded", row(oldest));
  assert.equal(await page.locator("tbody tr").count(), 54);
});

test("seven tabs share one stream of runs, and another one follows it when the first is hidden", async () => {
  const other = await withoutPolls(5000, 30_000);
  const asking = new Set();
  other.on("request", (request) => { if (FEED.test(request.url())) asking.add(request.frame().page()); });
  const tabs = [];
  while (tabs.length < 7) tabs.push(await listIn(other, "shared"));
  const first = await waits("shared");
  for (const tab of tabs) await listed(first, tab);
  assert.deepEqual([...asking].map((tab) => tabs.indexOf(tab)), [0]);
  await hide(true, tabs[0]);
  const second = await waits("shared");
  await listed(second, tabs[6]);
  assert.equal(asking.size, 2);
  await hide(false, tabs[0]);
  await listed(second, tabs[0]);
  await other.close();
});

test("a list is polled when the stream of runs is refused", async () => {
  const other = await withoutPolls(30_000);
  let refusals = 0;
  await other.route(FEED, (route) => route.fulfill({ status: 403, json: { code: "PERMISSION_DENIED", detail: `refusal ${++refusals}` } }));
  const tab = await listIn(other, "polled");
  // The refusal itself makes the list be read once more.
  await tab.waitForResponse(/workflow=polled/);
  await listed(await waits("polled"), tab);
  assert.equal(refusals, 1);
  await other.close();
});

test("a run and a list go on live after the server was killed and started again", async () => {
  const other = await withoutPolls(5000, 30_000);
  const tab = await listIn(other, "afterwards");
  const run = await waits("restart");
  await Promise.all([page.waitForResponse(streamOf(run)), go(`/runs/${run}`)]);
  const back = page.waitForResponse((answer) => streamOf(run).test(answer.url()) && answer.ok());
  process.kill(world.pid, "SIGKILL"); // test_console.py starts it again
  await back;
  await approve(run);
  await runIs("succeeded");
  await tab.getByRole("alert").first().waitFor({ state: "detached" });
  await listed(await waits("afterwards"), tab);
  await other.close();
});
