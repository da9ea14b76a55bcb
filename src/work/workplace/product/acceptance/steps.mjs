// The steps of a scenario as they are recorded: Playwright's code, with the address and the unique word as variables.
import fs from 'node:fs';
import path from 'node:path';
import { strictJson } from './json.mjs';

const LITERAL = /'(?:[^'\\\n]|\\.)*'|"(?:[^"\\\n]|\\.)*"|`(?:[^`\\]|\\[^])*`|(?<=[(:,] ?)\/(?:[^/\\\n]|\\.)+\/[a-z]*/g;

export class Steps {
  #steps = [];

  /** `variables`: the text that each stands for. */
  constructor(file, variables) {
    this.file = file;
    this.variables = Object.entries(variables).filter(([, text]) => text);
    fs.mkdirSync(path.dirname(file), { recursive: true });
    // A server that is started again has a new browser, but the product keeps what was done.
    if (fs.existsSync(file)) this.#steps = JSON.parse(fs.readFileSync(file, 'utf8'));
  }

  #general(literal) {
    if (!this.variables.some(([, text]) => literal.includes(text))) return literal;
    const end = literal[0] === '/' ? literal.lastIndexOf('/') : literal.length - 1;
    let inner = literal.slice(1, end);
    if (literal[0] !== '`') inner = inner.replace(/\\[^]|`|\$\{/g, (found) => (found[0] === '\\' ? found : `\\${found}`));
    for (const [name, text] of this.variables) inner = inner.replaceAll(text, () => `\${${name}}`);
    return literal[0] === '/' ? `new RegExp(String.raw\`${inner}\`, '${literal.slice(end + 1)}')` : `\`${inner}\``;
  }

  /** `early`: it belongs before the last step. */
  add(code, { ok = true, asserts = false, early = false } = {}) {
    const step = { code: code.replace(LITERAL, (literal) => this.#general(literal)), ok, asserts };
    this.#steps.splice(early ? Math.max(this.#steps.findLastIndex((one) => one.ok && !one.code.startsWith('answerDialog')), 0) : this.#steps.length, 0, step);
    fs.writeFileSync(this.file, strictJson(this.#steps));
  }
}
