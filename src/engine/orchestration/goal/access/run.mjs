// Tries who can call each route of the product: `node tests/access/run.mjs`, with Node.js 18 or later.
// README.md describes the files. Exits with 0 when the product follows the rules. `--check` only looks at the fixture.
import { exec, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';
import { matchRoutes, mistakesOf } from './rules.mjs';
import { Trial } from './trial.mjs';

const START_MS = 180_000;
const MAX_FAULTY_ROUTES = 12;
const MAX_LOG_BYTES = 1500;
let log = '';
let failures = 0;

function fail(subject, faults) {
  if (faults.length === 0) return;
  failures++;
  console.log(`FAIL ${subject}`);
  for (const fault of faults.slice(0, 3)) console.log(`  ${fault.replace(/\s+/g, ' ')}`);
}

async function freePort() {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address();
  await once(server.close(), 'close');
  return port;
}

async function start(command, url) {
  const product = spawn(command, { shell: true, detached: true, stdio: ['ignore', 'pipe', 'pipe'] });
  let runs = true;
  product.on('close', () => (runs = false));
  process.on('exit', () => {
    try {
      process.kill(-product.pid, 'SIGKILL');
    } catch {
      product.kill(); // it has ended, or this system has no process groups
    }
  });
  for (const stream of [product.stdout, product.stderr]) stream.on('data', (text) => (log = (log + text).slice(-MAX_LOG_BYTES)));
  for (const signal = AbortSignal.timeout(START_MS); runs && !signal.aborted; await pause(50)) {
    if (await fetch(url, { redirect: 'manual', signal }).catch(() => false)) return;
  }
  throw new Error(`\`${command}\` does not serve ${url}`);
}

async function tryRoutes(trial, routes) {
  const limit = failures + MAX_FAULTY_ROUTES;
  for (const route of routes) {
    if (failures === limit) throw new Error('the other routes are not tried');
    fail(`${route.name} (${route.rule.join('|')})`, await trial.faultsOf(route));
  }
}

async function main() {
  process.env.PORT = await freePort();
  const url = `http://127.0.0.1:${process.env.PORT}`;
  const { default: fixture } = await import('./fixture.mjs');
  for (const [name, value] of Object.entries(fixture.env ?? {})) process.env[name] = String(value).replace('{url}', url);
  await start(fixture.start, url);
  const { stdout } = await promisify(exec)(fixture.routes, { timeout: START_MS });
  const { routes, unlisted, withoutEntry } = matchRoutes(stdout, fixture);
  for (const name of withoutEntry) fail(name, ['it has no entry; add one in tests/access/added/, as tests/access/README.md says']);
  if (process.argv[2] === '--check') return mistakesOf(fixture).forEach((mistake) => fail('fixture.mjs', [mistake]));
  const isClosed = (route) => !route.rule.includes('public');
  if (!fixture.signUp) {
    if (routes.some(isClosed)) throw new Error('the fixture has no signUp');
    return console.log('All routes with an entry are public.');
  }

  const trial = new Trial(url, fixture, routes);
  await trial.prepare();
  await tryRoutes(trial, routes.filter((route) => route.isView));
  await trial.findWitnesses();
  for (const route of failures === 0 ? await trial.viewsThatCountOthers() : [])
    fail(route.name, [`its answer changes when ${trial.other.owner.label} gets data`]);
  // Writes are told by what these routes show, so one that leaks would make every write look wrong.
  trial.watchesOther = failures === 0;
  const order = (route) => (route.method === 'DELETE' ? 1 / route.path.length : 0); // children before their parents
  await tryRoutes(trial, routes.filter((route) => !route.isView).sort((one, other) => order(one) - order(other)));
  for (const route of unlisted.filter(isClosed))
    if (await trial.exists(route)) fail(route.name, [`it answers, but \`${fixture.routes}\` does not list it`]);

  const names = (some) => [...new Set(some.map((route) => route.name))];
  const added = routes.filter((route) => route.isAdded);
  if (failures === 0 && added.length > 0) console.log(`Rules that nobody has approved: ${names(added).join(', ')}`);
  if (failures === 0 && unlisted.length > 0) console.log(`Not built: ${names(unlisted).join(', ')}`);
  console.log(`${names(routes).length} routes, ${trial.calls} attempts, ${failures} routes at fault.`);
}

for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1));
await main().catch((error) => {
  fail('the access test cannot go on', [error.message, error.stack.match(/fixture\.mjs:\d+/) ?? []].flat());
  if (log) console.log(`The product's last output:\n${log}`);
});
process.stdout.write('', () => process.exit(failures === 0 ? 0 : 1));
