// look.mjs PATH [STEPS]: an agent's /ez/browser. Opens a page of the product, runs Playwright code on it, and describes the result.
import { stripVTControlCharacters } from 'node:util';
import { startFailure, stopProduct, url } from './product.mjs';
import { launch, Visitor } from './visitor.mjs';

const MAX_PAGE_CHARACTERS = 8_000;
const PICTURE = '/ez/artifacts/browser.png';
const AsyncFunction = (async () => {}).constructor;
const [path = '/', steps = ''] = process.argv.slice(2);
let failed = false;

function fail(error) {
  failed = true;
  console.log(stripVTControlCharacters(String(error?.message ?? error)).trim().slice(0, 3000));
}

async function act(visitor) {
  await visitor.page.goto(new URL(path, url).href);
  await visitor.settle();
  await new AsyncFunction('page', 'url', steps)(visitor.page, url);
  await visitor.settle();
}

async function look() {
  if (startFailure) throw new Error(startFailure);
  const browser = await launch();
  const visitor = await Visitor.open(browser);
  await act(visitor).catch(fail);
  const outline = await visitor.page.locator(':root').ariaSnapshot();
  console.log(outline.length > MAX_PAGE_CHARACTERS ? `${outline.slice(0, MAX_PAGE_CHARACTERS)}\n[and more]` : outline);
  visitor.faults.forEach(fail);
  for (const text of visitor.observations) console.log(text);
  await visitor.page.screenshot({ path: PICTURE });
  console.log(`screenshot: ${PICTURE}`);
  await browser.close();
}

await look().catch(fail);
const output = startFailure ? '' : await stopProduct();
if (failed && output) console.log(output);
process.exit(failed ? 1 : 0);
