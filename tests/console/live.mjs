// Pages stay true while things change elsewhere, also after a break.
import assert from "node:assert/strict";
import { api, settled, world } from "./browser.mjs";
import { context, go, page, press, runIs, see, start, test } from "./person.mjs";

const waits = (name) => start({ name, budget: { cost_usd: 1 }, tasks: [{ id: "ask", approval: { message: `May ${name} go on?` } }] });
const approve = (run) => api("POST", `/v1/runs/${run}/tasks/ask/approve`, {});
// A browser without a screen never hides a tab.
const hide = (hidden) => page.evaluate((value) => {
  Object.defineProperty(document, "hidden", { value, configurable: true });
  document.dispatchEvent(new Event("visibilitychange", { bubbles: true }));
}, hidden);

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
  await Promise.all([page.waitForResponse(/events/), go(`/runs/${run}`)]);
  await settled(page);
  await Promise.all([page.waitForEvent("requestfailed", (request) => request.url().includes("/events")), hide(true)]);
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

test("a run goes on live after the server was killed and started again", async () => {
  const run = await waits("restart");
  await Promise.all([page.waitForResponse(/events/), go(`/runs/${run}`)]);
  const back = page.waitForResponse((answer) => answer.url().includes("/events") && answer.ok());
  process.kill(world.pid, "SIGKILL"); // test_console.py starts it again
  await back;
  await approve(run);
  await runIs("succeeded");
});
