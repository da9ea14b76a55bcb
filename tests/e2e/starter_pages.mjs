// starter_pages.mjs NODE_MODULES CHROMIUM URL [PATH...]: follows a product's links as a visitor and as the sample account.
// Prints the pages and their problems as JSON. EZ_STARTER_SHOTS names a folder for screenshots.
import { createRequire } from "node:module";

const [modules, executablePath, origin, ...more] = process.argv.slice(2);
const require = createRequire(`${modules}/`);
const axe = require("axe-core").source;
const MAX_PAGES = 150;
const pages = [];
const problems = [];

// One page stands for all that differ only in their ids.
const kindOf = (address) => new URL(address).pathname.replace(/[^/]*\d[^/]*/g, "ID");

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

async function crawl(page, who, first) {
  const queue = new Map(first.map((path) => new URL(path, origin).href).map((address) => [kindOf(address), address]));
  for (const address of queue.values()) {
    if (pages.length >= MAX_PAGES) throw new Error(`more than ${MAX_PAGES} kinds of pages: ${pages}`);
    const answer = await page.request.get(address, { maxRedirects: 0 });
    if (answer.status() >= 400 && !more.includes(new URL(address).pathname)) problems.push(`${who} is offered ${address}, which answers ${answer.status()}`);
    const { location, "content-type": type, "content-disposition": download } = answer.headers();
    let links = location ? [new URL(location, address).href] : [];
    if (!location && type?.includes("html") && !download) {
      await page.goto(address);
      await page.evaluate(axe);
      const name = `${who} ${kindOf(address)}`;
      pages.push(name);
      for (const width of [390, 1280]) {
        await page.setViewportSize({ width, height: 800 });
        problems.push(...(await page.evaluate(problemsInPage)).map((problem) => `${name} at ${width} px: ${problem}`));
        const shots = process.env.EZ_STARTER_SHOTS;
        if (shots) await page.screenshot({ path: `${shots}/${name.replace(/\W+/g, "-")}-${width}.png`, fullPage: true, caret: "initial" });
      }
      links = await page.$$eval("a[href]", (all) => all.map((link) => link.href.split("#")[0]));
    }
    for (const link of links) if (link.startsWith(`${origin}/`) && !queue.has(kindOf(link))) queue.set(kindOf(link), link);
  }
}

const browser = await require("playwright-core").chromium.launch({ executablePath });
try {
  const page = await browser.newPage({ reducedMotion: "reduce" });
  page.context().setDefaultTimeout(180_000); // only there to end a broken test
  page.on("pageerror", (error) => problems.push(`${page.url()}: ${error.message}`));
  await crawl(page, "visitor", ["/", ...more]);
  await page.goto(origin);
  await page.getByRole("button", { name: "Try it with sample data" }).first().click();
  await page.waitForURL(/\/t\//);
  await crawl(page, "owner", [page.url(), ...more]);
} finally {
  await browser.close();
}
console.log(JSON.stringify({ pages, problems }));
