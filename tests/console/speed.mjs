// The figures of docs/PERFORMANCE.md for the console, over the world of speed.py.
import { api, firstViews, open, settled, signedIn, world } from "./browser.mjs";

const LIVE_MS = Number(process.argv[2]) * 1000;
const PARTS = 5;
const UPDATES = 5000; // tasks that are done meanwhile, evenly
const AT_ONCE = 20;
const FIRST_VIEW_MS = 300; // of the median
const FRAME_MS = 50; // of 95 frames in 100
const HEAP_GROWTH = 1.25; // from the first part to the last; the record of the run itself grows with its finished tasks
const { browser, context, page } = await open();

function hold(what, figure, bound, unit) {
  if (figure < bound) return;
  console.log(`MISSED ${what}: ${figure.toFixed(1)} ${unit}, the bound is ${bound.toFixed(1)} ${unit}`);
  if (unit !== "ms" || !process.argv.includes("--no-time-bounds")) process.exitCode = 1;
}

// `share` of the times have to be below `bound`.
function report(what, times, share, bound) {
  times.sort((a, b) => a - b);
  const at = (part) => times[Math.floor(part * (times.length - 1))] ?? NaN;
  console.log(`${what}: p50 ${at(0.5).toFixed(0)} ms, p95 ${at(0.95).toFixed(0)} ms, most ${at(1).toFixed(0)} ms (${times.length})`);
  hold(what, at(share), bound, "ms");
}

async function frames(what, act) {
  await page.evaluate(() => {
    const own = window.frame_times = [];
    const note = (time) => { if (window.frame_times === own) own.push(time) && requestAnimationFrame(note); };
    requestAnimationFrame(note);
  });
  await act();
  const times = await page.evaluate(() => { const all = window.frame_times; window.frame_times = null; return all; });
  report(`a frame, ${what}`, times.slice(1).map((time, index) => time - times[index]), 0.95, FRAME_MS);
}

report("first view", await firstViews(browser, 7), 0.5, FIRST_VIEW_MS);

await page.goto(signedIn(`/runs/${world.runs.loud}/tasks/print`));
await page.getByRole("log").getByText("line").first().waitFor();
await frames("log scrolled", () => page.getByRole("log").evaluate(async (log) => {
  for (let step = 0; step < 200; step++) {
    log.scrollTop -= 2000;
    await new Promise(requestAnimationFrame);
  }
}));

await page.goto(`${world.url}/runs/${world.runs.wide}`);
await settled(page);
const box = await page.getByRole("group", { name: /Graph/ }).boundingBox();
await page.mouse.move(box.x + 300, box.y + 100);
await page.mouse.down();
await frames("graph dragged", () => page.mouse.move(box.x + 500, box.y + 150, { steps: 60 }));
await page.mouse.up();
await page.keyboard.down("Control");
await frames("graph zoomed", async () => { for (let step = 0; step < 30; step++) await page.mouse.wheel(0, -10); });
await page.keyboard.up("Control");

const { agent } = await api("POST", "/v1/agents", { name: "robot", type: "robot", capacity: AT_ONCE });
const tools = await context.newCDPSession(page);
const heaps = [];
for (let part = 0; part < PARTS; part++) {
  await frames("graph updated", async () => {
    for (let done = 0; done < UPDATES / PARTS;) {
      const { tasks } = await api("POST", "/v1/work", { agent, want: AT_ONCE, wait_ms: 30_000 });
      if (tasks.length === 0) throw new Error("the server gives no more tasks");
      done += tasks.length;
      const results = tasks.map(({ run, task, attempt, fence, kind }) => ({ run, task, attempt, fence, kind, outcome: "succeeded" }));
      await api("POST", "/v1/work", { agent, want: 0, results });
      await page.waitForTimeout((LIVE_MS * tasks.length) / UPDATES);
    }
  });
  await tools.send("HeapProfiler.collectGarbage");
  heaps.push((await tools.send("Runtime.getHeapUsage")).usedSize / 1e6);
  console.log(`heap: ${heaps.at(-1).toFixed(1)} MB`);
}
hold("heap", heaps.at(-1), heaps[0] * HEAP_GROWTH, "MB");
await browser.close();
