// Chromium on the console, for the tests and for screenshots. EZ_CONSOLE is what world.py tells: url, token, runs, packages.
import { createRequire } from "node:module";

export const world = JSON.parse(process.env.EZ_CONSOLE);
const require = createRequire(`${world.packages}/package.json`);
const { chromium } = require("playwright-core");
export const axe = require("axe-core").source;

// Streams stay open, so the browser's own idea of an idle network never comes.
function countRequests() {
  const { fetch } = window;
  window.requests = 0;
  window.fetch = (address, options) => {
    const answer = fetch(address, options);
    if (new Headers(options?.headers).get("Accept") === "text/event-stream") return answer;
    window.requests++;
    answer.then((got) => got.clone().blob()).catch(() => undefined).then(() => window.requests--);
    return answer;
  };
}

export async function newContext(browser, options = {}) {
  const context = await browser.newContext({ viewport: { width: 1360, height: 860 }, reducedMotion: "reduce", ...options });
  await context.grantPermissions(["clipboard-read", "clipboard-write", "notifications"]);
  await context.addInitScript(countRequests);
  context.setDefaultTimeout(45_000); // only there to end a broken test
  return context;
}

export async function open(options = {}) {
  const browser = await chromium.launch({ executablePath: world.chromium, args: ["--no-sandbox", "--disable-gpu"] });
  const context = await newContext(browser, options);
  return { browser, context, page: await context.newPage() };
}

// Until the page has drawn all that it asked for.
export async function settled(page) {
  await page.locator("main").waitFor();
  await page.evaluate(async () => {
    await document.fonts.ready;
    for (let quiet = 0; quiet < 2; quiet = window.requests > 0 ? 0 : quiet + 1) await new Promise(requestAnimationFrame);
  });
}

// As back and forward do it: without loading the page anew.
export async function visit(page, path) {
  await page.locator("main").waitFor();
  await page.evaluate((to) => {
    history.pushState(null, "", to);
    dispatchEvent(new PopStateEvent("popstate"));
    scrollTo(0, 0);
  }, path);
}

export const signedIn = (path) => `${world.url}${path}#token=${world.token}`;

export async function api(method, path, body) {
  const answer = await fetch(world.url + path, {
    method,
    headers: { Authorization: `Bearer ${world.token}`, "Content-Type": Buffer.isBuffer(body) ? "application/octet-stream" : "application/json" },
    body: Buffer.isBuffer(body) ? body : JSON.stringify(body),
  });
  const text = await answer.text();
  if (!answer.ok) throw new Error(`${method} ${path}: ${answer.status} ${text}`);
  return JSON.parse(text);
}

// Milliseconds from the address to the frame that shows the selector.
export async function firstViews(browser, rounds, path = "/", selector = "table.runs") {
  const times = [];
  for (let round = 0; round < rounds; round++) {
    const fresh = await browser.newContext({ viewport: { width: 1360, height: 860 } }); // with nothing in its cache
    const first = await fresh.newPage();
    await first.addInitScript((wanted) => {
      new MutationObserver((_, observer) => {
        if (!document.querySelector(wanted)) return;
        observer.disconnect();
        requestAnimationFrame(() => { window.shown_ms = performance.now(); });
      }).observe(document, { childList: true, subtree: true });
    }, selector);
    await first.goto(signedIn(path), { waitUntil: "commit" });
    times.push(await (await first.waitForFunction(() => window.shown_ms)).jsonValue());
    await fresh.close();
  }
  return times;
}
