// record.mjs WORD: the MCP server of an acceptance agent. It is Playwright's own, with a few more tools, and writes down each step.
import './variables.mjs';
import path from 'node:path';
import readline from 'node:readline';
import { strictJson } from './json.mjs';
import { url } from './product.mjs';
import { Steps } from './steps.mjs';
import { terminal } from './terminal.mjs';
import { expectText } from './text.mjs';
import { playwrightModules } from './tools.mjs';
import { launch, Visitor } from './visitor.mjs';

// What a user can do or see. The others run code in the page, or leave nothing that can be replayed.
const ACTIONS = 'navigate navigate_back click type fill_form select_option press_key hover drag resize handle_dialog wait_for';
const ASSERTIONS = 'verify_element_visible verify_list_visible verify_value';
const LOOKS = 'snapshot find take_screenshot console_messages network_requests';
const toolNames = (names) => names.split(' ').map((name) => `browser_${name}`);
const offered = toolNames(`${ACTIONS} ${ASSERTIONS} ${LOOKS}`);

const steps = new Steps(path.join(process.env.EZ_ARTIFACTS, 'steps.json'), { url, unique: process.argv[2] });
let opened;
const visitor = () => (opened ??= launch().then(Visitor.open));
const send = (message) => process.stdout.write(`${strictJson({ jsonrpc: '2.0', ...message })}\n`);
const answer = (text, isError = false) => ({ content: [{ type: 'text', text }], isError });

function textCheck(description, code, check) {
  return {
    description,
    field: 'text',
    asserts: true,
    code: ({ text }) => code(JSON.stringify(text)),
    async run({ text }) {
      const current = await visitor();
      await current.settle();
      await check(playwrightModules()('playwright/test').expect, current.page, text);
    },
  };
}

const expectAbsent = (expect, page, text) =>
  expect(page.getByText(text).filter({ visible: true })).toHaveCount(0).catch(() => {
    throw new Error('The text is on the page.');
  });

// Playwright finds an element by any part of its name.
const withWholeNames = (code) => code.replace(/(?<=\{ name: )'(?:[^'\\\n]|\\.)*'(?= \}\)\)\.toBeVisible)/g, (name) => `whole(${name})`);

const own = {
  terminal: {
    description: 'Runs a shell command in the repository, and asserts that it ends with status 0. Use grep or test to assert on its output.',
    field: 'command',
    asserts: true,
    code: ({ command }) => `await terminal(${JSON.stringify(command)});`,
    async run({ command }) {
      if (opened) await (await opened).settle();
      return terminal(command);
    },
  },
  // In place of Playwright's, which records the whole text of the element, with dates and numbers that differ next time.
  ...(url && {
    browser_verify_text_visible: textCheck('Asserts that a text is visible on the page, as whole words and numbers.', (text) => `await expectText(${text});`, expectText),
    verify_text_absent: textCheck(
      'Asserts that a text is not visible on the page, not even inside a longer one.',
      (text) => `await expect(page.getByText(${text}).filter({ visible: true })).toHaveCount(0);`,
      expectAbsent,
    ),
    new_visitor: {
      description: 'Forgets cookies and storage, so that the next page is opened by somebody who is not signed in.',
      code: () => 'await newVisitor();',
      run: async () => (await visitor()).forget(),
    },
  }),
};

/** Playwright's server in this process, as a function that asks it. */
async function startPlaywright() {
  const config = { capabilities: ['core', 'testing'], outputDir: '/tmp/playwright', snapshot: { mode: 'none' }, timeouts: { settle: 100 } };
  const server = await playwrightModules()('@playwright/mcp').createConnection(config, async () => (await visitor()).context);
  const waiting = new Map();
  const transport = {
    start: async () => {},
    close: async () => {},
    send: async (message) => message.method ?? waiting.get(message.id)?.(message.result ?? answer(message.error.message, true)),
  };
  await server.connect(transport);
  let id = 0;
  const ask = (method, params) =>
    new Promise((resolve) => {
      waiting.set(++id, resolve);
      transport.onmessage({ jsonrpc: '2.0', id, method, params });
    });
  await ask('initialize', { protocolVersion: '2025-06-18', capabilities: {}, clientInfo: { name: 'ez', version: '1' } });
  return ask;
}
let started;
const playwright = async (method, params) => (await (started ??= startPlaywright()))(method, params);

async function callOwn(tool, input) {
  if (tool.field && (typeof input[tool.field] !== 'string' || !input[tool.field].trim())) return answer(`\`${tool.field}\` has to be a text.`, true);
  const result = await tool.run(input).then((text) => answer(text || 'Done'), (error) => answer(error.message, true));
  steps.add(tool.code(input), { ok: !result.isError, asserts: tool.asserts });
  return result;
}

async function callPlaywright(name, input) {
  if (name === 'browser_navigate' && typeof input.url === 'string' && input.url.startsWith('/')) input.url = url + input.url;
  if (opened) await (await opened).settle();
  // With a file name, a picture would not reach the agent.
  const result = await playwright('tools/call', { name, arguments: { ...input, filename: undefined } });
  if (toolNames(LOOKS).includes(name)) return result;
  const text = result.content.map((part) => part.text ?? '').join('\n');
  const code = /^### Ran Playwright code\n```js\n([^]*?)\n```$/m.exec(text)?.[1].replace(/^\/\/.*\n/gm, '');
  if (result.isError) {
    steps.add(`// ${name} failed: ${JSON.stringify(input).replace(/[\u2028\u2029]/g, ' ')}`, { ok: false });
  } else if (name === 'browser_handle_dialog') {
    steps.add(`answerDialog(${[Boolean(input.accept), input.promptText].flatMap((value) => JSON.stringify(value) ?? []).join(', ')});`, { early: true });
  } else if (code) {
    steps.add(withWholeNames(code), { asserts: toolNames(ASSERTIONS).includes(name) });
  }
  return result;
}

async function listTools() {
  const tools = Object.entries(own).map(([name, { description, field }]) => ({
    name,
    description,
    inputSchema: { type: 'object', properties: field ? { [field]: { type: 'string' } } : {}, required: field ? [field] : [] },
  }));
  return { tools: [...(url ? (await playwright('tools/list', {})).tools.filter(({ name }) => offered.includes(name)) : []), ...tools] };
}

const methods = {
  initialize: () => ({ protocolVersion: '2025-06-18', capabilities: { tools: {} }, serverInfo: { name: 'product', version: '1' } }),
  ping: () => ({}),
  'tools/list': listTools,
  'tools/call': ({ name, arguments: input = {} }) => {
    if (Object.hasOwn(own, name)) return callOwn(own[name], input);
    return url && offered.includes(name) ? callPlaywright(name, input) : answer(`There is no tool ${name}.`, true);
  },
};

// One request at a time, so that the steps have an order.
for await (const line of readline.createInterface({ input: process.stdin })) {
  const { id, method, params } = line.trim() ? JSON.parse(line) : {};
  if (id === undefined || !method) continue;
  try {
    send(Object.hasOwn(methods, method) ? { id, result: await methods[method](params) } : { id, error: { code: -32601, message: 'Method not found' } });
  } catch (error) {
    send({ id, error: { code: -32603, message: error.message } });
  }
}
process.exit(0);
