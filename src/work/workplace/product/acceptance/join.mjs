// Starts a frontend and a backend, and serves both on PORT. Each sees requests as on a developer's machine. Where the frontend's
// files have the backend's address, the browser gets one below PREFIX.
import { Buffer } from 'node:buffer';
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import http from 'node:http';
import net from 'node:net';
import { pipeline } from 'node:stream';
import { setTimeout as pause } from 'node:timers/promises';
import { parseArgs } from 'node:util';

const PREFIX = '/.backend';
const MAX_REWRITTEN_BYTES = 64 << 20;
const OTHER_PORT_PATIENCE_MS = 2000;

function fail(message) {
  console.error(`ez-join: ${message}`);
  process.exit(1);
}

function readOptions() {
  const text = { type: 'string' };
  const options = { frontend: text, backend: text, 'backend-port': text, 'backend-path': text, 'backend-first': { type: 'boolean' } };
  try {
    const { values } = parseArgs({ options });
    return values.frontend && values.backend ? values : fail('it needs --frontend COMMAND and --backend COMMAND');
  } catch (error) {
    return fail(error.message);
  }
}

function listeningPorts() {
  return ['tcp', 'tcp6'].flatMap((table) => {
    try {
      return [...readFileSync(`/proc/net/${table}`, 'latin1').matchAll(/:(\w{4}) \w+:0000 0A /g)].map((row) => parseInt(row[1], 16));
    } catch {
      return []; // no IPv6
    }
  });
}

const answers = (address) => new Promise((resolve) => {
  const request = http.get({ ...address, timeout: 10_000 }, (answer) => resolve(Boolean(answer.resume())));
  request.on('error', () => resolve(false)).on('timeout', () => request.destroy());
});

/** Resolves to its address; it may ignore PORT. */
async function start(name, wanted) {
  const others = listeningPorts();
  spawn('sh', ['-ec', options[name]], { stdio: 'inherit', env: { ...process.env, PORT: String(wanted) } })
    .on('exit', (status, signal) => fail(`the ${name} ended with ${signal ?? `status ${status}`}`));
  for (let silentAt = Date.now(); ; await pause(50)) {
    const own = listeningPorts().filter((port) => !others.includes(port));
    if (own.length === 0) silentAt = Date.now();
    if (!own.includes(wanted) && Date.now() - silentAt < OTHER_PORT_PATIENCE_MS) continue;
    for (const port of own.includes(wanted) ? [wanted] : own.sort((a, b) => a - b)) {
      for (const host of ['127.0.0.1', '::1']) if (await answers({ host, port })) return { host, port };
    }
  }
}

function forwarded(request) {
  const prefixed = request.url.startsWith(PREFIX);
  const byPath = options['backend-path'] && request.url.startsWith(options['backend-path']);
  const to = prefixed || byPath ? servers.backend : servers.frontend;
  const headers = { ...request.headers, host: `localhost:${to.port}` };
  for (const name of ['origin', 'referer']) {
    const [, host, rest] = /^https?:\/\/([^/]+)(.*)/.exec(headers[name] ?? '') ?? [];
    if (host && host === request.headers.host) headers[name] = `http://localhost:${servers.frontend.port}${rest}`;
  }
  for (const name of ['accept-encoding', 'x-forwarded-host', 'x-forwarded-proto']) delete headers[name];
  const path = prefixed ? request.url.slice(PREFIX.length).replace(/^\/?/, '/') : request.url;
  return { ...to, method: request.method, path, headers, agent: false };
}

function forBrowser(text, request) {
  const origin = `${request.headers['x-forwarded-proto'] === 'https' ? 's' : ''}://${request.headers.host}`;
  return text.replace(/\b(http|ws):\/\/(?:localhost|127\.0\.0\.1):(\d+)/g, (whole, scheme, port) => {
    if (Number(port) === servers.frontend.port) return scheme + origin;
    return [servers.backend.port, backendPort].includes(Number(port)) ? scheme + origin + PREFIX : whole;
  });
}

const rewriting = (request) => async function* (pieces) {
  let text = '';
  for await (const piece of pieces) {
    text += piece.toString('latin1');
    if (text.length > MAX_REWRITTEN_BYTES) throw new Error('the answer is too large');
  }
  yield Buffer.from(forBrowser(text, request), 'latin1');
};

function relay(request, response) {
  const onward = http.request(forwarded(request), (answer) => {
    const { headers } = answer;
    if (request.url.startsWith(PREFIX)) {
      headers.location &&= headers.location.replace(/^\/(?!\/)/, `${PREFIX}/`);
      headers['set-cookie'] &&= headers['set-cookie'].map((cookie) => cookie.replace(/(; *path=)(?=\/[^;])/i, `$1${PREFIX}`));
    }
    headers.location &&= forBrowser(headers.location, request);
    const isText = answer.statusCode !== 206 && !headers['content-encoding'] && /html|javascript|\/json/.test(headers['content-type'] ?? '');
    if (isText) delete headers['content-length'];
    response.writeHead(answer.statusCode, headers);
    pipeline(answer, ...(isText ? [rewriting(request)] : []), response, () => {});
  });
  response.on('close', () => onward.destroy());
  request.pipe(onward).on('error', () => response.destroy());
}

function relayUpgrade(request, socket, head) {
  const { host, port, path, headers } = forwarded(request);
  const onward = net.connect(port, host);
  onward.write(`GET ${path} HTTP/1.1\r\n${Object.entries(headers).map((pair) => `${pair.join(': ')}\r\n`).join('')}\r\n`);
  onward.write(head);
  pipeline(socket, onward, socket, () => {});
}

const options = readOptions();
const backendPort = Number(options['backend-port'] ?? 8000);
const servers = {};
// It listens at once, or the worker would take one of the two for the product.
const server = http.createServer(relay).on('upgrade', relayUpgrade);
server.on('connection', (socket) => (servers.frontend && servers.backend) || socket.destroy());
await new Promise((resolve) => server.listen(Number(process.env.PORT), '127.0.0.1', resolve));
if (options['backend-first']) servers.backend = await start('backend', backendPort);
servers.frontend = await start('frontend', options['backend-first'] && servers.backend.port !== 3000 ? 3000 : 5173);
servers.backend ??= await start('backend', backendPort);
