// journeys.mjs FILE: runs an explorer's [{helpers, script}], and writes report.json and the pictures to $EZ_ARTIFACTS.
// A journey "holds", "fails" by an assertion or a fault of the product, or is "broken", which says nothing about the product.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import { format, stripVTControlCharacters } from 'node:util';
import { strictJson } from './json.mjs';
import { play, stepMs, within } from './play.mjs';
import { url } from './product.mjs';
import { TextMissing } from './text.mjs';
import { playwrightModules } from './tools.mjs';
import { launch, Visitor } from './visitor.mjs';

const LONGEST_JOURNEY_MS = 120_000;
const LONGEST_LOOK_MS = 15_000;
const MAX_OUTLINE = 2_500;
const MAX_SHOWN = 12_000;
const MAX_PICTURES = 8;
const MAX_VISITORS = 5;
const PHONE = { width: 375, height: 667 };
// Playwright reports these mistakes of a script as failed assertions.
const BAD_LOCATOR = /strict mode violation|while parsing (css )?selector|is not a valid selector|has been closed/;
const report = { journeys: [], pictures: [] };
const cut = (text, most) => (text.length > most ? `${text.slice(0, most)}\n[and more]` : text);
const isAssertion = (error) => (error?.matcherResult || error instanceof assert.AssertionError || error instanceof TextMissing) && !BAD_LOCATOR.test(error.message);

class Journey {
  visitors = [];
  shown = [];
  faults = new Set();
  state = { line: 0, assertions: 0 };
  usedProduct = false;
  error;

  constructor({ helpers, script }) {
    this.lines = `${helpers}\n{\n${script}\n}`.split(/\r?\n/);
  }

  #answered(address, status) {
    if (!address.startsWith(`${url}/`)) return;
    this.usedProduct = true;
    if (status >= 500) this.faults.add(`request: ${address.slice(url.length).split('?')[0]} answered ${status}`);
  }

  async #open() {
    if (!browser) throw new Error(report.no_browser);
    if (this.visitors.length === MAX_VISITORS) throw new Error(`a journey has at most ${MAX_VISITORS} pages`);
    const visitor = await Visitor.open(browser, { baseURL: url });
    visitor.context.setDefaultTimeout(stepMs);
    visitor.context.on('response', (response) => (this.usedProduct ||= response.url().startsWith(`${url}/`)));
    const { request } = visitor.context;
    const send = request.fetch.bind(request);
    request.fetch = async (...values) => {
      const response = await send(...values);
      this.#answered(response.url(), response.status());
      return response;
    };
    this.visitors.push(visitor);
    return visitor;
  }

  async #settled(page = this.visitors[0]?.page) {
    if (!page) throw new Error(report.no_browser);
    await this.visitors.find((one) => one.page === page)?.settle();
    return page;
  }

  async #look(wanted) {
    const page = await this.#settled(wanted);
    this.shown.push(`page ${page.url().replace(url, '')}\n${cut(await page.locator(':root').ariaSnapshot(), MAX_OUTLINE)}`);
  }

  async #picture(wanted) {
    const page = await this.#settled(wanted);
    const { width, height } = page.viewportSize();
    const wide = await page.evaluate('document.documentElement.scrollWidth');
    const what = `${page.url().replace(url, '')} at ${width} px${wide > width ? `, which scrolls sideways to ${wide} px` : ''}`;
    if (report.pictures.length === MAX_PICTURES) return void this.shown.push(`no more pictures in this call: ${what}`);
    const name = `${report.pictures.length + 1}.png`;
    await page.screenshot({ path: path.join(process.env.EZ_ARTIFACTS, name), fullPage: true, clip: { x: 0, y: 0, width, height: 2 * height }, timeout: LONGEST_LOOK_MS });
    this.shown.push(`picture ${report.pictures.push(name)}: ${what}`);
  }

  #names() {
    const count = (operation) => (...values) => {
      this.state.assertions += 1;
      return operation(...values);
    };
    const counted = (check) => new Proxy(check, { apply: count(Reflect.apply), get: count(Reflect.get) });
    const log = (...values) => void this.shown.push(cut(format(...values), MAX_OUTLINE));
    return {
      assert: counted(assert),
      expect: browser && counted(playwrightModules()('playwright/test').expect.configure({ timeout: stepMs })),
      console: { log, error: log },
      fetch: async (address, options) => {
        const response = await globalThis.fetch(new URL(address, url), options);
        this.#answered(response.url, response.status);
        return response;
      },
      newPage: async () => (await this.#open()).page,
      look: (page) => this.#look(page),
      picture: (page) => this.#picture(page),
      phone: async (page) => (await this.#settled(page)).setViewportSize(PHONE),
      nextLine: () => Promise.all(this.visitors.map((one) => one.settle())),
    };
  }

  /** The script's frames, the innermost first. Two lines come before the body of a function that is made from text. */
  #frames() {
    return [...String(this.error?.stack).matchAll(/<anonymous>:(\d+):(\d+)/g)].map(([, line, column]) => [line - 2, Number(column)]);
  }

  #judge() {
    const faults = [...this.faults, ...this.visitors.flatMap((one) => [...one.faults])];
    const frames = this.#frames();
    const at = frames.slice(0, 3).map(([line]) => `at: ${cut(this.lines[line - 1]?.trim() ?? '', 300)}`);
    const why = [...faults, ...(this.error ? [cut(stripVTControlCharacters(String(this.error.message ?? this.error)).trim(), 900), ...at] : [])].join('\n');
    if (browser && !browser.isConnected()) return { result: 'broken', why: 'Chromium has ended' };
    if (faults.length > 0) return { result: 'fails', why, place: 'fault' };
    if (this.error && !isAssertion(this.error)) return { result: 'broken', why };
    if (!this.usedProduct && (this.error || this.state.assertions > 0)) return { result: 'broken', why: 'it does not use the product' };
    if (this.error) return { result: 'fails', why, place: frames.join(' ') };
    return { result: this.state.assertions > 0 ? 'holds' : 'looked' };
  }

  async run() {
    const unique = `u${randomBytes(4).toString('hex')}`;
    const work = async () => play(this.lines, browser && (await this.#open()), unique, this.state, this.#names());
    await within(LONGEST_JOURNEY_MS, work()).catch((error) => (this.error ??= error || new Error('it threw nothing')));
    const verdict = this.#judge();
    for (const visitor of this.visitors) {
      if (verdict.why && visitor.page.url().startsWith(url)) await within(LONGEST_LOOK_MS, this.#look(visitor.page)).catch(() => {});
      await within(LONGEST_LOOK_MS, visitor.context.close()).catch(() => {});
    }
    return { ...verdict, shown: cut(this.shown.join('\n'), MAX_SHOWN) };
  }
}

const openBrowser = () => launch().catch((error) => void (report.no_browser = error.message));
let browser = await openBrowser();
let current;
process.on('unhandledRejection', (error) => (current.error ??= new Error(`an await is missing: ${error?.message}`)));
for (const wanted of JSON.parse(fs.readFileSync(process.argv[2], 'utf8'))) {
  if (browser && !browser.isConnected()) browser = await openBrowser();
  current = new Journey(wanted);
  const before = report.pictures.length;
  report.journeys.push({ ...(await current.run()), pictures: report.pictures.length - before });
  // After each, since the next one may never end.
  fs.writeFileSync(path.join(process.env.EZ_ARTIFACTS, 'report.json'), strictJson(report));
}
await within(LONGEST_LOOK_MS, Promise.resolve(browser?.close())).catch(() => {});
process.exit(0);
