// Who may call which route: the approved rules.json, the entries of added/, and the router's own list.
import { existsSync, readdirSync, readFileSync } from 'node:fs';

export const PARAMETER = /[:*](\w+)\??|\{(\w+)[^}]*\}|<(?:\w+:)?(\w+)>|\[+\.*(\w+)\]+|\*/g;
const ADDED_KEYS = ['params', 'query', 'headers', 'json', 'form', 'files', 'raw', 'secret', 'changes'];
const KEYS = [...ADDED_KEYS, 'as', 'who', 'shows', 'volatile'];

function read(name) {
  try {
    return JSON.parse(readFileSync(new URL(name, import.meta.url), 'utf8'));
  } catch (error) {
    throw new Error(`tests/access/${name}: ${error.message}`);
  }
}

const approved = read('rules.json');
export const { tenant_roles: tenantRoles = [], site_roles: siteRoles = [] } = approved;

export function parseRule(text, subject) {
  const known = ['public', 'signed', 'user', 'own', 'nobody', ...tenantRoles, ...siteRoles];
  const rule = String(text).split('|');
  if (rule.every((term) => known.includes(term))) return rule;
  throw new Error(`${subject}: "who" is ${text}, not one of ${known.join(', ')}`);
}

export const hasAny = (rule, terms) => rule.some((term) => terms.includes(term));
export const isShared = (rule) => hasAny(rule, ['public', 'signed', 'user']);

// Whether the rule lets the user at something that `owner` has in the tenant `side`.
export function allows(rule, user, side, owner) {
  const reaches = (roles, term) => roles.includes(term) && roles.indexOf(user.role) >= roles.indexOf(term);
  return rule.some((term) => {
    if (term === 'public' || term === 'signed') return true;
    if (user.isVisitor) return false;
    if (term === 'user' || (term === 'own' && user === owner)) return true;
    return reaches(siteRoles, term) || (user.side === side && reaches(tenantRoles, term));
  });
}

// The same for every framework's way to write parameters.
const keyOf = (route) => route.replace(PARAMETER, ':').replace(/(?<! )\/$/, '');

function entriesOf(fixture) {
  const entries = new Map();
  const folder = new URL('added/', import.meta.url);
  for (const file of existsSync(folder) ? readdirSync(folder).filter((name) => name.endsWith('.json')).sort() : []) {
    for (const [name, entry] of Object.entries(read(`added/${file}`))) {
      const request = Object.fromEntries(ADDED_KEYS.map((key) => [key, entry[key]]));
      entries.set(keyOf(name), { name, rule: parseRule(entry.who, `added/${file}, ${name}`), request, isAdded: true });
    }
  }
  for (const [name, who] of Object.entries(approved.routes).flatMap(([rule, names]) => names.map((one) => [one, rule]))) {
    // A builder's request counts where the fixture has none, but never a builder's rule.
    entries.set(keyOf(name), { name, rule: parseRule(who, name), request: { ...entries.get(keyOf(name))?.request, secret: undefined } });
  }
  for (const [name, request] of Object.entries(fixture.requests ?? {})) Object.assign(entries.get(keyOf(name)) ?? {}, { name, request });
  return entries;
}

// What is wrong with the fixture, as far as that shows before its routes exist.
export function mistakesOf(fixture) {
  const entries = entriesOf(fixture);
  const known = ['mark', 'search', ...Object.keys(fixture.records ?? {})];
  for (const [name, { who = 'own' }] of Object.entries(fixture.records ?? {})) parseRule(who, `record ${name}`);
  return Object.entries(fixture.requests ?? {}).flatMap(([name, requests]) => {
    if (!entries.has(keyOf(name))) return []; // until a builder adds that route
    const plain = [requests].flat().filter((request) => typeof request !== 'function');
    return plain.flatMap((request) => {
      const used = [...name.matchAll(/:(\w+)/g), ...JSON.stringify(request).matchAll(/\{(\w+)\}/g)].map((match) => match[1]);
      const wrong = used.filter((word) => !known.includes(word) && !request.params?.[word]).map((word) => `${word} is no record`);
      wrong.push(...Object.keys(request).filter((key) => !KEYS.includes(key)).map((key) => `${key} is no key of a request`));
      if (entries.get(keyOf(name)).rule.includes('signed') && !request.secret && !request.who) wrong.push('it needs a secret');
      return wrong.map((mistake) => `${name}: ${mistake}`);
    });
  });
}

// `routes` has one element for each request of a listed route, and `unlisted` likewise for the other entries.
export function matchRoutes(listing, fixture) {
  const entries = entriesOf(fixture);
  const listed = new Set();
  const withoutEntry = new Set();
  for (const [, method, path] of listing.matchAll(/^\s*(?!HEAD|OPTIONS)([A-Z]+)[ \t]+(\/\S*)/gm)) {
    const methods = method === 'ALL' ? ['GET', 'POST', 'PUT', 'PATCH', 'DELETE'] : [method];
    const keys = methods.map((one) => keyOf(`${one} ${path}`)).filter((key) => entries.has(key));
    if (keys.length === 0) withoutEntry.add(`${methods[0]} ${path}`);
    for (const key of keys) listed.add(key);
  }
  if (listed.size + withoutEntry.size === 0) throw new Error(`\`${fixture.routes}\` prints no line such as "GET /path"`);
  const routesOf = (key) => {
    const entry = entries.get(key);
    const [method, path] = entry.name.split(' ');
    return [entry.request].flat().map((request) => ({ ...entry, method, path, request }));
  };
  const isListed = (key) => listed.has(key);
  const keys = [...entries.keys()];
  return { routes: keys.filter(isListed).flatMap(routesOf), unlisted: keys.filter((key) => !isListed(key)).flatMap(routesOf), withoutEntry };
}
