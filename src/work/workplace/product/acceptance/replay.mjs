// Replays acceptance scripts without a model. Exit status 0: all hold; 1: one fails; 2: one could not be tried.
import { randomBytes } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { strictJson } from './json.mjs';
import { play, stepMs, within } from './play.mjs';
import { startFailure, stopProduct } from './product.mjs';
import { Untried } from './tools.mjs';
import { launch, Visitor } from './visitor.mjs';

const FOLDER = '.ez/acceptance';
const LONGEST_SCRIPT_MS = 300_000;
const LONGEST_LOOK_MS = 15_000;
const MAX_BROWSERS = 2;
const results = path.join(process.env.EZ_ARTIFACTS ?? '/tmp', 'acceptance');
let browser;

const headers = (lines, name) => lines.filter((line) => line.startsWith(`// ${name}: `)).map((line) => line.slice(name.length + 5).trim());

async function replay(file) {
  const result = { script: file, scenario: path.basename(file), verdict: 'holds', faults: [], observations: [] };
  const state = { line: 0, assertions: 0 };
  const unique = `u${randomBytes(4).toString('hex')}`;
  let lines = [];
  let visitor;
  try {
    if (!fs.existsSync(file)) throw new Error('its steps have not been recorded');
    lines = fs.readFileSync(file, 'utf8').replace(/^\uFEFF/, '').split(/\r?\n/);
    result.scenario = headers(lines, 'Scenario')[0] ?? result.scenario;
    if (lines.some((line) => !line.startsWith('//') && !line.startsWith('await terminal(') && line.trim())) {
      visitor = await Visitor.open(await (browser ??= launch()));
      visitor.context.setDefaultTimeout(stepMs);
    }
    await within(LONGEST_SCRIPT_MS, play(lines, visitor, unique, state));
    if (state.assertions === 0) throw new Untried('the script asserts nothing');
  } catch (error) {
    result.verdict = error instanceof Untried ? 'could_not_try' : 'fails';
    result.error = stripVTControlCharacters(String(error?.message ?? error)).trim().slice(0, 1500);
    if (state.line && result.verdict === 'fails') result.steps = lines.slice(0, state.line).filter((line) => line && !line.startsWith('//'));
  }
  if (!visitor) return result;
  const picture = path.join(results, `${path.basename(file, '.js')}.png`);
  // A page that hangs gives neither; the verdict does not depend on them.
  await visitor.page.screenshot({ path: picture, timeout: LONGEST_LOOK_MS }).catch(() => {});
  await within(LONGEST_LOOK_MS, visitor.checkAccessibility()).catch(() => {});
  await within(LONGEST_LOOK_MS, visitor.context.close()).catch(() => {});
  const general = (texts) => [...texts].map((text) => text.replaceAll(unique, 'UNIQUE'));
  const known = headers(lines, 'Known error');
  result.faults = general(visitor.faults).filter((fault) => !known.includes(fault));
  result.observations = [...general(visitor.faults).filter((fault) => known.includes(fault)), ...general(visitor.observations)];
  if (result.faults.length > 0 && result.verdict === 'holds') result.verdict = 'fails';
  return result;
}

/** A browser that dies says nothing about the product, so the script gets a new one. */
async function replayInLiveBrowser(file) {
  for (let tries = 1; ; tries += 1) {
    const result = await replay(file);
    const used = await browser?.catch(() => {});
    if (!used || used.isConnected()) return result;
    browser = undefined;
    if (result.verdict !== 'fails' || result.faults.length > 0) return result;
    if (tries === MAX_BROWSERS) return { ...result, verdict: 'could_not_try', error: `Chromium ended ${tries} times during this script; it may need more \`sandbox.memory_mb\`` };
    console.log(`Chromium ended during ${file}, which starts again`);
  }
}

function describe(result) {
  const indented = (text) => text.replace(/^/gm, '    ');
  const parts = [`${result.verdict === 'could_not_try' ? 'could not be tried' : result.verdict}: ${result.scenario} (${result.script})`];
  if (result.steps) parts.push('  its steps, of which the last one failed:', indented(result.steps.slice(-30).join('\n')));
  if (result.error) parts.push(indented(result.error));
  return [...parts, ...result.faults.map((text) => `  ${text}`), ...result.observations.map((text) => `  noticed: ${text}`)].join('\n');
}

const wanted = process.argv.slice(2);
const recorded = fs.existsSync(FOLDER) ? fs.readdirSync(FOLDER).filter((name) => name.endsWith('.js')).sort() : [];
const files = wanted.length > 0 ? [...new Set(wanted)] : recorded.map((name) => `${FOLDER}/${name}`);
if (files.length === 0) {
  console.log(`could not be tried: there are no scripts in ${FOLDER}`);
  process.exit(2);
}
fs.mkdirSync(results, { recursive: true });
const scripts = {};
for (const file of startFailure ? [] : files) {
  const result = await replayInLiveBrowser(file);
  const name = path.basename(file, '.js');
  scripts[Object.hasOwn(scripts, name) ? file : name] = { ...result, text: describe(result) };
  if (result.verdict === 'holds') console.log(describe(result));
}
const product = startFailure ?? (await stopProduct());
const others = Object.values(scripts).filter((result) => result.verdict !== 'holds');
if (product && (startFailure || others.length > 0)) console.log(product);
// Last, because readers of a failed check get the end of its output.
for (const result of others) console.log(result.text);
for (const result of others) console.log(result.text.split('\n', 1)[0]);
fs.writeFileSync(path.join(results, 'report.json'), strictJson({ scripts, product, product_failed: Boolean(startFailure) }));
await within(LONGEST_LOOK_MS, Promise.resolve(browser).then((running) => running?.close())).catch(() => {});
process.exit(startFailure || others.some((result) => result.verdict === 'fails') ? 1 : others.length > 0 ? 2 : 0);
