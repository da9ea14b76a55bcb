// starter_pages.mjs NODE_MODULES CHROMIUM URL TOURS: follows a product's links as each person of TOURS (JSON).
// Prints the pages and their problems as JSON. EZ_STARTER_SHOTS names a folder for screenshots.
import { createRequire } from "node:module";

const [modules, executablePath, origin, tours] = process.argv.slice(2);
const require = createRequire(`${modules}/`);
const axe = require("axe-core").source;
const MAX_PAGES = 150;
const pages = [];
const problems = [];
const examined = new Set();

// One page stands for all that differ only in their ids.
const kindOf = (address) => new URL(address).pathname.replace(/[^/]*[\dA-Z][^/]*/g, "ID");

async function problemsInPage() {
  const { violations } = await window.axe.run({ resultTypes: ["violations"] });
  const found = violations.filter(({ impact }) => ["serious", "critical"].includes(impact)).map(({ id, nodes }) => `${id}: ${nodes[0].html.slice(0, 150)}`);
  const { scrollWidth, clientWidth } = document.documentElement;
  if (scrollWidth > clientWidth) found.push(`the page is ${scrollWidth} px wide`);
  for (const table of document.querySelectorAll("table")) {
    const right = table.getBoundingClientRect().left + table.scrollWidth;
    if (right > Math.min(clientWidth, table.parentElement.getBoundingClientRect().right) + 1) found.push("a table is cut off");
  }
  return found;
}

async function examine(page, name) {
  await page.evaluate(axe);
  pages.push(name);
  for (const width of [390, 1280]) {
    await page.setViewportSize({ width, height: 800 });
    problems.push(...(await page.evaluate(problemsInPage)).map((problem) => `${name} at ${width} px: ${problem}`));
    const shots = process.env.EZ_STARTER_SHOTS;
    if (shots) await page.screenshot({ path: `${shots}/${name.replace(/\W+/g, "-")}-${width}.png`, fullPage: true, caret: "initial" });
  }
}

// Every link has to work for this person; only `optional` paths may refuse. A page is examined once, and again if it is in `first`.
async function crawl(page, { who, first, optional }) {
  const queue = new Map([...first, ...optional].map((path) => new URL(path, origin).href).map((address) => [kindOf(address), address]));
  for (const [kind, address] of queue) {
    if (queue.size > MAX_PAGES) throw new Error(`more than ${MAX_PAGES} kinds of pages: ${[...queue.keys()]}`);
    const answer = await page.request.get(address, { maxRedirects: 0 });
    const path = new URL(address).pathname;
    if (answer.status() >= (optional.includes(path) ? 500 : 400)) problems.push(`${who} is offered ${address}, which answers ${answer.status()}`);
    const { location, "content-type": type, "content-disposition": download } = answer.headers();
    let links = location ? [new URL(location, address).href] : [];
    // A mailed link can redirect to an address of its own kind.
    if (location && kindOf(links[0]) === kind) queue.set(`${kind} redirected`, links[0]);
    if (!location && type?.includes("html") && !download) {
      const state = `${answer.status()} ${kind}`;
      if (first.includes(path) || !examined.has(state)) {
        examined.add(state);
        await page.goto(address);
        await examine(page, `${who} ${kind}`);
      }
      // The links in mails are for other people, or have been used.
      if (path !== "/dev/mail") links = await page.evaluate(linksIn, [await answer.text(), address]);
    }
    for (const link of links) if (link.startsWith(`${origin}/`) && !queue.has(kindOf(link))) queue.set(kindOf(link), link);
  }
}

function linksIn([html, base]) {
  const links = new DOMParser().parseFromString(html, "text/html").querySelectorAll("a[href]");
  return [...links].map((link) => new URL(link.getAttribute("href"), base).href.split("#")[0]);
}

const browser = await require("playwright-core").chromium.launch({ executablePath });
try {
  const page = await browser.newPage({ reducedMotion: "reduce" });
  page.context().setDefaultTimeout(180_000); // only there to end a broken test
  page.on("pageerror", (error) => problems.push(`${page.url()}: ${error.message}`));
  for (const tour of JSON.parse(tours)) {
    await page.context().clearCookies();
    await page.context().addCookies(tour.cookies.map((cookie) => ({ ...cookie, url: origin })));
    await crawl(page, tour);
  }
} finally {
  await browser.close();
}
console.log(JSON.stringify({ pages, problems }));
