// A user of the product: cookies, headers and requests. It calls no other origin than the product's.
import http from 'node:http';

const agent = new http.Agent({ keepAlive: true, timeout: 1000 }); // below the time after which servers close idle connections
const MAX_REDIRECTS = 8;
const MAX_BODY_BYTES = 8 << 20;
const REQUEST_MS = 30_000;
const STREAM_MS = 300;
const LEAST_TOKEN_LENGTH = 16;

export const isMap = (value) => value?.constructor === Object;

// A copy of the value with every string in it changed.
export function mapStrings(value, change) {
  if (typeof value === 'string') return change(value);
  if (Array.isArray(value)) return value.map((one) => mapStrings(one, change));
  if (!isMap(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, mapStrings(one, change)]));
}

// Changes one character of the last long word, which in a signed token is the signature.
export function altered(secret) {
  const word = [...secret.matchAll(/[\w-]{8,}/g)].at(-1);
  if (!word) return `${secret}x`;
  const at = word.index + (word[0].length >> 1);
  return secret.slice(0, at) + (secret[at] === '0' ? '1' : '0') + secret.slice(at + 1);
}

const pairs = (fields = {}) => Object.entries(fields).flatMap(([key, value]) => [value ?? []].flat().map((one) => [key, one]));

// [content type, bytes]
async function bodyOf({ method, raw, json, form, files }, fields) {
  if ((raw ?? json) !== undefined) return ['application/json', raw ?? JSON.stringify(json)];
  const all = pairs({ ...form, ...fields });
  if (method === 'GET' || (!form && !files && all.length === 0)) return [];
  if (!files) return ['application/x-www-form-urlencoded', String(new URLSearchParams(all))];
  const data = new FormData();
  for (const [key, value] of all) data.append(key, value);
  for (const [key, file] of pairs(files)) data.append(key, new Blob([file.content], { type: file.type }), file.name);
  const encoded = new Response(data);
  return [encoded.headers.get('content-type'), Buffer.from(await encoded.arrayBuffer())];
}

// The tokens that a page hands to its forms and scripts, by name. Short values and paths are settings of one form, such as `_method` or `next`.
function tokensIn(html) {
  const attribute = (tag, name) => tag.match(new RegExp(`\\s${name}=(?:"([^"]*)"|'([^']*)'|([^\\s>]+))`, 'i'))?.slice(1).find((one) => one !== undefined);
  const unescaped = (text) => text.replace(/&#(x?)(\w+);/gi, (_, hex, code) => String.fromCharCode(parseInt(code, hex ? 16 : 10))).replace(/&amp;/g, '&');
  const hidden = (html.match(/<input\s[^>]*>/gi) ?? []).filter((tag) => attribute(tag, 'type')?.toLowerCase() === 'hidden');
  const fields = hidden.map((tag) => [attribute(tag, 'name'), unescaped(attribute(tag, 'value') ?? '')]);
  const meta = html.match(/<meta\s[^>]*csrf-token[^>]*>/i)?.[0];
  const tokens = fields.filter(([name, value]) => name && value.length >= LEAST_TOKEN_LENGTH && !/^(\/[\w./?=&%-]*|https?:.*)$/.test(value));
  const token = (meta && attribute(meta, 'content')) || tokens[0]?.[1];
  return { fields: Object.fromEntries(tokens), headers: token ? { 'x-csrf-token': token, 'x-csrftoken': token } : {} };
}

// Of an event stream, it reads only the beginning.
function exchange(url, options, body) {
  let timer;
  return new Promise((resolve, reject) => {
    const request = http.request(url, { ...options, agent }, (response) => {
      const { statusCode: status, headers } = response;
      const isStream = /event-stream/.test(headers['content-type']);
      let text = '';
      const end = () => resolve({ status, headers, text, isStream });
      const cut = () => (end(), request.destroy());
      if (isStream) setTimeout(cut, STREAM_MS);
      response.setEncoding('utf8').on('end', end).on('error', reject);
      response.on('data', (part) => (text += part).length > MAX_BODY_BYTES && cut());
    });
    timer = setTimeout(() => request.destroy(new Error('timeout')), REQUEST_MS);
    request.on('error', reject).end(body);
  }).finally(() => clearTimeout(timer));
}

export class Client {
  cookies = {};
  headers = {}; // sent with every request
  fields = {}; // sent with every form
  #page = { fields: {}, headers: {} }; // the tokens of the sign-in page, and the cookies with which they were issued

  // `fill` replaces the placeholders in what the fixture sends.
  constructor(origin, fill, facts) {
    Object.assign(this, { origin, fill }, facts);
  }

  // `status` and `location` are those of the first answer; `path`, `lastStatus`, `text` and `json` those after
  // redirects. `seen` has the headers and bodies of all of them.
  async send(request) {
    let url = new URL(request.path, this.origin);
    if (url.origin !== this.origin) throw new Error(`${request.path} is no address of the product; give only its path`);
    for (const [key, value] of pairs(request.query)) url.searchParams.append(key, value);
    if (request.method !== 'GET') await this.#openSignInPage();
    const answer = { asked: `${request.method} ${url.pathname}${url.search}`, seen: '' };
    for (let hop = 0; hop < MAX_REDIRECTS && url.origin === this.origin; hop++) {
      const response = await this.#fetch(url, request);
      Object.assign(answer, { text: response.text, isStream: response.isStream, lastStatus: response.status });
      answer.seen += `${JSON.stringify(response.headers)}\n${response.text}\n`;
      const target = response.status >= 300 && response.status < 400 && response.headers.location;
      if (target) url = new URL(target.replace('//localhost:', '//127.0.0.1:'), url);
      if (target && response.status >= 307 && request.method !== 'GET' && url.pathname !== this.signInPage) continue;
      if (!answer.status) Object.assign(answer, { status: response.status, location: target ? url.pathname + url.search : '' });
      if (!target) break;
      request = { method: 'GET' };
    }
    try {
      answer.json = JSON.parse(answer.text);
    } catch {
      answer.json = undefined;
    }
    return { status: answer.lastStatus, ...answer, path: url.pathname };
  }

  // For the fixture: fills in placeholders, and throws on an error status.
  async call(method, path, request) {
    const answer = await this.send(this.fill({ ...request, method, path }));
    if (answer.status >= 400) throw new Error(`${answer.asked} as ${this.label} answered ${answer.status} ${answer.text.slice(0, 200)}`);
    return answer;
  }
  get = (path) => this.call('GET', path);
  post = (path, json) => this.call('POST', path, { json });
  form = (path, form = {}) => this.call('POST', path, { form });

  // Otherwise a framework would refuse a form for its missing CSRF token, before any rule of access is reached.
  async #openSignInPage() {
    if (!this.signInPage || this.#page.cookies === JSON.stringify(this.cookies)) return;
    const tokens = tokensIn((await this.send({ method: 'GET', path: this.signInPage })).text);
    this.#page = { ...tokens, cookies: JSON.stringify(this.cookies) };
  }

  async #fetch(url, request) {
    const ofPage = Object.entries(this.#page.fields).filter(([name]) => name in this.fields || !(name in (request.form ?? {})));
    const [type, body] = await bodyOf(request, { ...this.fields, ...Object.fromEntries(ofPage) });
    const cookie = pairs(this.cookies).map((pair) => pair.join('=')).join('; ') || undefined;
    const usual = { accept: '*/*', origin: this.origin, cookie, 'content-type': type, 'content-length': body && Buffer.byteLength(body) };
    const headers = Object.fromEntries(pairs({ ...usual, ...(request.method === 'GET' ? {} : this.#page.headers), ...this.headers, ...request.headers }).filter(([, value]) => value !== ''));
    const response = await exchange(url, { method: request.method, headers }, body).catch((error) => {
      throw new Error(`${request.method} ${url.pathname} as ${this.label} got no answer: ${error.message}`);
    });
    for (const line of response.headers['set-cookie'] ?? []) {
      const [, name, value] = line.match(/^([^=]*)=?([^;]*)/);
      this.cookies[name] = value || undefined;
    }
    return response;
  }
}
