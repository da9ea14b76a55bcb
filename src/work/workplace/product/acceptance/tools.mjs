// Finds what acceptance needs on the worker. The workspace is never searched: the work under test could put its own there.
// The scripts of this folder run with the task's Node.js, which the project chooses, so they have to stay portable: 18 and later.
import fs from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';

export class Untried extends Error {}

const searchPath = (process.env.PATH ?? '').split(':').filter((folder) => /^\/(?!workspace(\/|$)|home\/ez(\/|$))/.test(folder));
const findProgram = (name) => searchPath.map((folder) => path.join(folder, name)).find((file) => fs.existsSync(file));

function findPackage(name) {
  const server = findProgram('playwright-mcp');
  const starts = [...searchPath, path.dirname(process.execPath)].map((folder) => path.join(folder, '../lib/index.js'));
  for (const start of server ? [fs.realpathSync(server), ...starts] : starts) {
    try {
      return createRequire(start).resolve(`${name}/package.json`);
    } catch {
      continue;
    }
  }
  return undefined;
}

export function chromiumPath() {
  const found = ['chromium', 'chromium-browser', 'google-chrome'].map(findProgram).find(Boolean);
  if (!found) throw new Untried('Chromium is missing on the worker. Install it: apt install chromium');
  return found;
}

/** `require` as Playwright's MCP server has it: for itself, and for the Playwright that it brings. */
export function playwrightModules() {
  const found = findPackage('@playwright/mcp');
  if (!found) throw new Untried("Playwright's MCP server is missing on the worker. Install it: npm install -g @playwright/mcp axe-core");
  const require = createRequire(found);
  const least = parseInt(require('playwright-core/package.json').engines.node.replace(/^\D+/, ''));
  if (parseInt(process.versions.node) < least) {
    throw new Untried(`Playwright needs Node.js ${least}, and the task has ${process.version}. For Node.js 18: npm install -g @playwright/mcp@0.0.76`);
  }
  return require;
}

/** The source of axe-core; undefined where it is not installed. */
export function axeSource() {
  const found = findPackage('axe-core');
  return found && fs.readFileSync(path.join(path.dirname(found), 'axe.min.js'), 'utf8');
}
