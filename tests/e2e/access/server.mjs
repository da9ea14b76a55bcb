// A small SaaS for test_access.py. FAULTS names the authorization faults that it has. STYLE `api`: JSON, bearer tokens
// and the tenant in the path; `pages`: forms, cookies, CSRF tokens, redirects and the tenant in the session.
// `--routes` prints the routes, and `--rules` who may call them.
import { createHmac, randomUUID } from 'node:crypto';
import { createServer } from 'node:http';

const has = (fault) => (process.env.FAULTS ?? '').split(' ').includes(fault);
const pages = process.env.STYLE === 'pages';
const ORG = pages ? '' : '/orgs/:org';
const ROLES = ['member', 'admin', 'owner'];
const KINDS = ['project', 'label', ...Array.from({ length: process.env.MORE_KINDS ?? 0 }, (_, i) => `kind${i}`)];
const tables = {};
const all = (table, where = {}) => (tables[table] ?? []).filter((row) => !row.gone && Object.entries(where).every(([key, value]) => row[key] == value));
const add = (table, row) => (tables[table] ??= [])[tables[table].push({ ...row, id: tables[table].length + 1 }) - 1];
const refuse = (status) => {
  throw status;
};
const one = (table, where) => all(table, where)[0] ?? refuse(404);
const remove = (row) => void (row.gone = true);
const sign = (text) => createHmac('sha256', 'key').update(String(text)).digest('hex');
const scope = (c, fault) => (has(fault) ? {} : { org: c.org });
const routes = [];
const route = (name, who, handle) => routes.push({ name, who, handle, pattern: new RegExp(`^${name.replace(/:(\w+)/g, '(?<$1>[^/]+)')}$`) });

function guard(c, who) {
  if (who === 'public' || who === 'signed') return;
  if (!c.user) refuse(401);
  if (who === 'staff' && c.user.role !== 'staff') refuse(403);
  if (!ROLES.includes(who)) return;
  const memberships = (has('removed') ? tables.member : all('member')).filter((row) => row.user === c.user.id);
  c.role = (memberships.find((row) => row.org == c.org) ?? refuse(404)).role;
  if (has('role-elsewhere')) c.role = memberships[0].role;
  if (ROLES.indexOf(c.role) < ROLES.indexOf(who)) refuse(403);
}

for (const name of ['GET /', 'GET /login']) route(name, 'public', () => all(has('public-page') && name === 'GET /' ? 'project' : 'post'));
route('POST /signup', 'public', (c) => {
  const { id } = add('user', { email: c.body.email, role: c.body.code === 'staff-code' ? 'staff' : 'user' });
  c.response.setHeader('set-cookie', `session=${id}.${sign(id)}; HttpOnly`);
});
route('GET /me', 'user', (c) => ({ id: c.user.id, email: c.user.email, csrf: sign(c.user.email) }));
route('PATCH /me', 'user', (c) => void Object.assign(c.user, has('own-role') ? c.body : { name: c.body.name }));
route('POST /logout', 'user', (c) => remove(c.user));
route('GET /staff/users', 'staff', () => all('user'));
route('POST /posts', 'user', (c) => add('post', { user: c.user.id, name: c.body.name }));
route('DELETE /posts/:post', 'own', (c) => remove(one('post', { id: c.post, ...(has('any-author') || { user: c.user.id }) })));
route('POST /notes', 'user', (c) => add('note', { user: c.user.id, name: c.body.name }));
route('GET /notes', 'user', (c) => all('note', has('all-notes') ? {} : { user: c.user.id }));
route('GET /notes/:note', 'own', (c) => one('note', { id: c.note, ...(has('any-note') || { user: c.user.id }) }));

function tenantRoutes() {
  const join = (user, org, role) => add('member', { user: user.id, org: (user.org = org), role, email: user.email });
  route('POST /orgs', 'user', (c) => ({ id: join(c.user, add('org', { name: c.body.name }).id, 'owner').org }));
  route(`GET ${ORG}/billing`, 'admin', (c) => ({ plan: one('org', { id: c.org }).plan }));
  route(`GET ${ORG}/members`, 'member', (c) => all('member', scope(c, 'all-members')));
  route(`PATCH ${ORG}/members/:member`, 'admin', (c) => {
    if (c.body.role === 'owner' && !has('promotion')) guard(c, 'owner');
    one('member', { user: c.member, org: c.org }).role = c.body.role;
  });
  route(`DELETE ${ORG}/members/:member`, 'admin', (c) => remove(one('member', { user: c.member, org: c.org })));
  route(`POST ${ORG}/invitations`, 'admin', (c) => ({ id: add('invitation', { org: c.org, role: c.body.role, token: randomUUID() }).token }));
  route('POST /invitations/:token', 'user', (c) => {
    const invitation = one('invitation', { token: c.token });
    if (!has('used-token')) remove(invitation);
    return join(c.user, invitation.org, invitation.role);
  });
  for (const kind of KINDS) {
    const [list, item] = [`${ORG}/${kind}s`, `${ORG}/${kind}s/:${kind}`];
    const find = (c, fault) => one(kind, { id: c[kind], ...scope(c, `${fault}-${kind}`) });
    route(`GET ${list}`, 'member', (c) => all(kind, has(`query-${kind}`) ? { org: c.query.org_id ?? c.org } : scope(c, `list-${kind}`)));
    route(`POST ${list}`, 'member', (c) => add(kind, { name: c.body.name, org: (has(`body-${kind}`) && c.body.orgId) || c.org }));
    route(`GET ${item}`, 'member', (c) => find(c, 'read'));
    route(`PATCH ${item}`, 'member', (c) => {
      if (has(`late-${kind}`)) find(c, 'late').name = c.body.name;
      find(c, 'write').name = c.body.name;
    });
    route(`DELETE ${item}`, 'admin', (c) => remove(find(c, 'delete')));
  }
  const tasks = `${ORG}/projects/:project/tasks`;
  const project = (c) => one('project', { id: c.project, org: c.org }).id;
  route(`POST ${tasks}`, 'member', (c) => {
    const label = one('label', { id: c.body.label, ...scope(c, 'body-id') }).id;
    return add('task', { org: c.org, project: project(c), label, name: c.body.name, done: 0 });
  });
  route(`GET ${tasks}/:task`, 'member', (c) => project(c) && one('task', { id: c.task, ...scope(c, 'child') }));
  route(`POST ${ORG}/finish`, 'member', (c) => all('task', scope(c, 'bulk')).forEach((task) => task.done++));
  route(`GET ${ORG}/search`, 'member', (c) => all('task', scope(c, c.query.q && 'search')).filter((task) => task.name.includes(c.query.q)));
  route(`GET ${ORG}/export`, 'admin', (c) => all('task', { project: c.query.project, ...scope(c, 'export') }).map((task) => task.name.toUpperCase()));
  route(`GET ${ORG}/count`, 'member', (c) => ({ tasks: all('task', scope(c, 'count')).length }));
  route('GET /feed/:task', 'signed', (c) => {
    c.org = (all('org').find((org) => sign(org.id) === c.signature) ?? refuse(401)).id;
    return one('task', { id: c.task, ...scope(c, 'key') });
  });
  route('POST /webhook', 'signed', (c) => {
    if (c.signature ? c.signature !== sign(c.raw) && !has('any-signature') : !has('no-signature')) refuse(400);
    if (has('ends-at-sign-in')) refuse(401); // as a password reset does, whose write no route shows
    one('org', { id: c.body.org }).plan = 'paid';
  });
}
if (!process.env.NO_TENANTS) tenantRoutes();
if (has('new-route')) route('GET /dump', undefined, () => all('note'));

function answer(request, c) {
  const url = new URL(request.url, 'http://localhost');
  const asked = `${request.method} ${url.pathname}`;
  const { name, who, handle, pattern } = routes.find((other) => other.pattern.test(asked)) ?? refuse(404);
  const [, id, signature] = request.headers[pages ? 'cookie' : 'authorization']?.match(/(\d+)\.(\w+)/) ?? [];
  if (signature === sign(id) || has('unsigned-session')) [c.user] = all('user', { id });
  c.body = c.raw.startsWith('{') ? JSON.parse(c.raw) : Object.fromEntries(new URLSearchParams(c.raw));
  Object.assign(c, { org: c.user?.org, query: Object.fromEntries(url.searchParams) }, asked.match(pattern).groups);
  if (pages && c.user && request.method !== 'GET' && c.body.csrf !== sign(c.user.email)) refuse(403);
  const last = `${request.method}-${name.split(/\W/).pop()}`;
  if (has(`broken-${last}`)) refuse(400);
  guard(c, ['public', 'user', 'member', 'staff'].find((rule) => has(`${rule}-${last}`)) ?? who ?? 'public');
  return handle(c);
}

async function serve(request, response) {
  const c = { response, raw: (await request.toArray()).join(''), signature: request.headers.signature };
  const redirect = (location, flash) => Object.assign(c.user ?? {}, { flash }) && response.writeHead(303, { location }).end();
  try {
    const data = answer(request, c);
    if (pages && request.method !== 'GET') return redirect(data ? `/?id=${data.id}` : '/', 'Saved');
    response.end(JSON.stringify({ data, flash: c.user?.flash, nonce: randomUUID(), at: new Date() }));
    delete c.user?.flash;
  } catch (status) {
    if (pages && (status === 401 || status === 403)) return redirect(status === 401 ? '/login' : '/', 'Not allowed');
    response.writeHead(Number(status) || 500).end();
  }
}

if (process.argv[2] === '--routes') {
  for (const { name } of routes) if (!has('unlisted') || name !== 'GET /notes') console.log(name.replace(/:\w+/g, '{id}'));
} else if (process.argv[2] === '--rules') {
  const groups = {};
  for (const { name, who } of routes) if (who) (groups[who] ??= []).push(name);
  console.log(JSON.stringify({ tenant_roles: ROLES, site_roles: ['staff'], routes: groups }));
} else {
  createServer(serve).listen(process.env.PORT, '127.0.0.1');
}
