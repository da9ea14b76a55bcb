// One visitor of the product in Chromium, and what goes wrong around them without being asked for.
import { setTimeout as pause } from 'node:timers/promises';
import { url } from './product.mjs';
import { axeSource, chromiumPath, playwrightModules, Untried } from './tools.mjs';

export const STEP_MS = 10_000;
const QUIET_MS = 60;
const LONGEST_SETTLING_MS = 3_000;
const MAX_FINDINGS = 20;

export async function launch() {
  if (!url) throw new Untried('nothing says how the product starts: write `product: {run: COMMAND}` in .ez/environment.yaml');
  const executablePath = chromiumPath();
  const { chromium } = playwrightModules()('playwright-core');
  const proxy = process.env.HTTPS_PROXY && { server: process.env.HTTPS_PROXY, bypass: process.env.NO_PROXY };
  try {
    // The task's sandbox refuses the namespaces that Chromium's own would need.
    return await chromium.launch({ executablePath, chromiumSandbox: false, ...(proxy && { proxy }), args: ['--disable-gpu'] });
  } catch (error) {
    throw new Untried(`Chromium did not start: ${error.message.slice(0, 600)}`);
  }
}

export class Visitor {
  /** Uncaught errors of a page, and answers of the product with 5xx. They fail a scenario. */
  faults = new Set();
  /** Errors in the console, other failed requests, and serious faults of accessibility. They are reported. */
  observations = new Set();
  #requests = new Set();
  #changed = 0;

  static async open(browser, options = {}) {
    const visitor = new Visitor();
    visitor.context = await browser.newContext({ viewport: { width: 1280, height: 720 }, reducedMotion: 'reduce', ...options });
    visitor.context.setDefaultTimeout(STEP_MS);
    visitor.context.setDefaultNavigationTimeout(3 * STEP_MS);
    visitor.#watch();
    visitor.page = await visitor.context.newPage();
    return visitor;
  }

  #note(list, text) {
    if (list.size < MAX_FINDINGS) list.add(text.replaceAll(url, '').replace(/\s+/g, ' ').trim().slice(0, 300));
  }

  #watch() {
    const name = (request) => `${request.method()} ${request.url().split('?')[0]}`;
    const done = (request) => {
      this.#requests.delete(request);
      this.#changed = Date.now();
    };
    this.context.on('weberror', (event) => this.#note(this.faults, `uncaught error: ${event.error().message}`));
    this.context.on('console', (message) => {
      // Chromium repeats each failed request here.
      if (message.type() === 'error' && !message.text().startsWith('Failed to load resource')) {
        this.#note(this.observations, `console: ${message.text()}`);
      }
    });
    this.context.on('request', (request) => {
      if (request.resourceType() !== 'eventsource') this.#requests.add(request);
    });
    this.context.on('requestfinished', done);
    this.context.on('requestfailed', (request) => {
      done(request);
      const why = request.failure()?.errorText;
      if (why !== 'net::ERR_ABORTED') this.#note(this.observations, `request: ${name(request)} failed with ${why}`);
    });
    this.context.on('response', (response) => {
      if (response.status() < 400 || response.url().endsWith('/favicon.ico')) return;
      const isFault = response.status() >= 500 && response.url().startsWith(`${url}/`);
      this.#note(isFault ? this.faults : this.observations, `request: ${name(response.request())} answered ${response.status()}`);
    });
  }

  /** Waits until no request is under way. One that outlasts this is a long poll, and is not waited for again. */
  async settle() {
    const began = Date.now();
    while (this.#requests.size > 0 || Date.now() - Math.max(began, this.#changed) < QUIET_MS) {
      if (Date.now() - began > LONGEST_SETTLING_MS) return this.#requests.clear();
      await pause(10);
    }
  }

  /** The next page is opened by somebody who is not signed in. */
  async forget() {
    await this.page.evaluate('try { sessionStorage.clear() } catch {}');
    await this.page.goto('about:blank');
    const session = await this.context.newCDPSession(this.page);
    await session.send('Storage.clearDataForOrigin', { origin: new URL(url).origin, storageTypes: 'all' });
    await session.detach();
    await this.context.clearCookies();
  }

  async checkAccessibility() {
    const axe = axeSource();
    if (!axe || !this.page.url().startsWith(url)) return;
    const { violations } = await this.page.evaluate(`${axe}; axe.run(document, { resultTypes: ['violations'] })`);
    for (const { impact, help, nodes } of violations) {
      if (impact === 'serious' || impact === 'critical') this.#note(this.observations, `accessibility: ${help} (${nodes[0].target})`);
    }
  }
}
