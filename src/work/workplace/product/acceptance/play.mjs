// Runs the lines of one script, with the names that docs/agents/product.md lists.
import os from 'node:os';
import { url } from './product.mjs';
import { terminal } from './terminal.mjs';
import { expectText, whole } from './text.mjs';
import { playwrightModules } from './tools.mjs';
import { STEP_MS } from './visitor.mjs';

const AsyncFunction = (async () => {}).constructor;
const MAX_SLOWNESS = 6;
// A busy machine must not look like a fault of the product.
const slowness = Math.min(MAX_SLOWNESS, Math.max(1, os.loadavg()[0] / (os.cpus().length || 1)));
// The variable is for the tree before the work, where most scripts are expected to fail.
export const stepMs = Math.round((Number(process.env.EZ_ACCEPT_STEP_MS) || STEP_MS) * slowness);

export function within(ms, work) {
  let timer;
  const late = new Promise((_, reject) => (timer = setTimeout(() => reject(new Error(`it took more than ${ms / 1000} s`)), ms)));
  return Promise.race([work, late]).finally(() => clearTimeout(timer));
}

/** Runs the steps. `state` gets the number of the line that runs, and counts the assertions. */
export async function play(lines, visitor, unique, state, moreNames = {}) {
  const assertion = (check) => (...values) => {
    state.assertions += 1;
    return check(...values);
  };
  const expect = visitor && playwrightModules()('playwright/test').expect.configure({ timeout: stepMs });
  const names = {
    page: visitor?.page,
    url,
    unique,
    expect: visitor && assertion(expect),
    expectText: assertion((text) => expectText(expect, visitor.page, text)),
    whole,
    terminal: assertion(terminal),
    newVisitor: () => visitor.forget(),
    answerDialog: (accept, text) => visitor.page.once('dialog', (dialog) => (accept ? dialog.accept(text) : dialog.dismiss())),
    nextLine: async (number) => {
      // Typing needs no wait. Anything else could overtake a request, and find a text absent that has not arrived yet.
      if (!/\)\.fill\(/.test(lines[number - 1])) await visitor?.settle();
      state.line = number;
    },
    ...moreNames,
  };
  const source = lines.map((line, index) => (line.startsWith('await ') ? `await nextLine(${index + 1}); ${line}` : line)).join('\n');
  // In a block, so that a script may declare one of these names itself.
  await new AsyncFunction(...Object.keys(names), `{${source}\n}`)(...Object.values(names));
  await visitor?.settle();
}
