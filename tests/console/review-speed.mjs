// For review_speed.py: from the address, with an empty cache, until all files are listed and the first diff is drawn.
import { api, firstViews, open, world } from "./browser.mjs";

const BOUND_MS = 1000; // of the median
const began = performance.now();
await api("GET", `/v1/runs/${world.runs.large}/review`);
console.log(`the view alone: ${(performance.now() - began).toFixed(0)} ms`);
const { browser } = await open();
const times = (await firstViews(browser, 7, `/runs/${world.runs.large}/changes`, `.changes:has(table.diff) #file-${process.argv[2] - 1}`)).sort((a, b) => a - b);
await browser.close();
console.log(`the page: median ${times[3].toFixed(0)} ms, most ${times[6].toFixed(0)} ms; the bound is ${BOUND_MS} ms`);
process.exitCode = times[3] < BOUND_MS ? 0 : 1;
