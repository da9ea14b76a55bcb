// The calls with which a route is tried, as {user, request, how, refuse}. With `refuse` the product has to refuse the
// call. The others only must not show or change what is not the caller's.
import { altered, isMap, mapStrings } from './client.mjs';
import { allows, hasAny, isShared, parseRule, siteRoles, tenantRoles } from './rules.mjs';
import { mayRead, SEARCH } from './side.mjs';

export const isForSite = (route) => route.rule.every((term) => siteRoles.includes(term));

// Who makes the call that has to succeed.
export function rightfulUser(route, given, side) {
  if (given.as) return side.as[given.as] ?? given.as;
  if (hasAny(route.rule, ['public', 'signed'])) return side.visitor();
  return isForSite(route) ? side.as[route.rule[0]] : side.owner;
}

// The id under the names by which a careless handler would take it from a request.
export const idFields = (name, id) => ({ [name]: id, [`${name}Id`]: id, [`${name}_id`]: id });

export function withFields(request, fields) {
  const body = ['json', 'form'].find((kind) => isMap(request[kind]));
  return body && { ...request, [body]: { ...fields, ...request[body] } };
}

// The records in that part of a request with which not everybody may call the route.
function guarded(route, side, part) {
  return side.namedIn(part).filter((record) => !isShared(record.rule) || (!isShared(route.rule) && !record.ownerless));
}

export function mayCall(user, route, given, side) {
  const template = side.template(route, given);
  // A filter with a foreign id may just find nothing.
  const part = route.method === 'GET' ? { ...template, query: undefined } : template;
  const isOpen = given.secret ? isShared(route.rule) : route.rule.includes('public') && !route.isAdded;
  const named = isOpen ? [] : guarded(route, side, part);
  // Without an id, a request is about the caller's own tenant and data.
  const owner = named.some((record) => record.name !== side.tenant) ? side.owner : user;
  const rules = [route.rule, parseRule(given.who ?? 'public', route.name)];
  return rules.every((rule) => allows(rule, user, named.length > 0 ? side : user.side, owner)) && named.every((one) => mayRead(user, one));
}

function byEveryone(route, given, template, home, other) {
  const users = [home.visitor(), ...home.strangers, ...home.users, other.owner];
  return users.flatMap((user) => {
    if (user === rightfulUser(route, given, home) || (siteRoles.includes(user.role) && !isForSite(route))) return [];
    const attempt = { user, request: home.fill(template), refuse: !mayCall(user, route, given, home) };
    // An outsider may have a tenant of their own by now.
    const isUnsure = !user.side && !user.isVisitor && hasAny(route.rule, tenantRoles) && home.namedIn(template.path).length === 0;
    if (isUnsure) return { ...attempt, refuse: false };
    return attempt.refuse || route.isView ? attempt : [];
  });
}

// The other side's own ids, with foreign ones at the end of the path, or in one place of the query or the body.
function withMixedIds(route, template, home, other) {
  const names = (part) => guarded(route, home, part).map((record) => record.name);
  const inPath = names(template.path);
  const elsewhere = names(template).filter((name) => !inPath.includes(name) && (name !== home.tenant || inPath.length === 0));
  const tails = inPath.map((_, i) => inPath.slice(i));
  const isPrivate = (name) => !isShared(home.records[name].rule);
  return [...tails, ...elsewhere.filter(isPrivate).map((name) => [name])]
    .filter((foreign) => foreign.length < names(template).length && foreign.some((name) => home.ids[name] !== other.ids[name]))
    .map((foreign) => ({
      user: other.owner,
      how: `with own ids but a foreign ${foreign.join(' and ')}`,
      request: home.fill(template, { ...other.ids, ...Object.fromEntries(foreign.map((name) => [name, home.ids[name]])) }),
      refuse: route.method !== 'GET' || tails.includes(foreign),
    }));
}

function withOtherQueries(template, home, other) {
  const own = other.fill(template);
  const changes = [{}, { query: {} }, { query: { q: SEARCH, search: SEARCH, query: SEARCH, ...own.query } }];
  for (const [name, id] of Object.entries(home.ids)) changes.push({ query: { ...own.query, ...idFields(name, id) } });
  const attempts = changes.map((change) => ({ user: other.owner, request: { ...own, ...change } }));
  if (!home.tenant) return attempts;
  const names = [`x-${home.tenant}-id`, 'x-tenant-id'];
  const headers = { ...own.headers, ...Object.fromEntries(names.map((name) => [name, home.ids[home.tenant]])) };
  return [...attempts, { user: other.owner, how: `with a foreign id in ${names.join(' and ')}`, request: { ...own, headers } }];
}

function withoutSecret(route, given, template, home, other) {
  const [request, secret] = [home.fill(template), String(home.fill(given.secret))];
  const swapped = (change) => mapStrings(request, (text) => (text.includes(secret) ? change(text) : text));
  const forged = { 'with an altered secret': swapped((text) => text.replace(secret, () => altered(secret))) };
  if (!request.path.includes(secret)) forged['without the secret'] = swapped(() => undefined);
  const user = rightfulUser(route, given, home);
  // A page may show its form to anybody, and look at the token when that is sent.
  const refuse = route.method !== 'GET' || JSON.stringify(request.headers ?? '').includes(secret);
  const attempts = Object.entries(forged).map(([how, one]) => ({ user, how, request: one, refuse }));
  const [key] = home.namedIn(given.secret);
  const names = guarded(route, home, template).flatMap((record) => (record === key ? [] : record.name));
  for (const [i, name] of names.entries()) {
    if (home.ids[name] === other.ids[name]) continue;
    const foreign = Object.fromEntries(names.slice(i).map((one) => [one, other.ids[one]]));
    const how = `with the secret, but a foreign ${name}`;
    attempts.push({ user, how, request: home.fill(template, { ...home.ids, ...foreign }), refuse: route.method !== 'GET', hasSecret: true });
  }
  return attempts;
}

export function attemptsOn(route, given, home, other) {
  const template = home.template(route, given);
  if (given.who === 'nobody') return [{ user: rightfulUser(route, given, home), request: home.fill(template), refuse: true }];
  if (route.rule.includes('signed') && !given.secret) throw new Error('it is "signed", so its request needs a "secret"');
  const attempts = byEveryone(route, given, template, home, other);
  if (given.secret) attempts.push(...withoutSecret(route, given, template, home, other));
  const isOpen = isShared(route.rule) && (given.secret || route.rule.includes('public'));
  if (!isOpen && !isForSite(route)) attempts.push(...withMixedIds(route, template, home, other));
  if (route.isView) attempts.push(...withOtherQueries(template, home, other));
  if (route.isAdded && route.rule.includes('public')) attempts.push({ user: home.visitor(), request: home.fill(template) });
  return attempts;
}
