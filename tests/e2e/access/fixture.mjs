// What a test writer would write for server.mjs.
import { createHmac } from 'node:crypto';

const pages = process.env.STYLE === 'pages';
const [ORG, org] = pages ? ['', ''] : ['/orgs/:org', '/orgs/{org}'];
const kinds = ['project', 'label', ...Array.from({ length: process.env.MORE_KINDS ?? 0 }, (_, i) => `kind${i}`)];
const body = (fields) => ({ [pages ? 'form' : 'json']: { name: '{mark}', ...fields } });

async function create(user, path, fields) {
  const answer = await user.call('POST', path, body(fields));
  return pages ? answer.location.split('=')[1] : answer.json.data?.id;
}

async function invited(t) {
  const token = await create(t.owner, `${org}/invitations`, { role: 'member' });
  return { as: await t.user(), params: { token }, secret: token };
}

function signed(text) {
  const signature = createHmac('sha256', 'key').update(text).digest('hex');
  return { headers: { signature }, secret: signature };
}

const tenants = !process.env.NO_TENANTS;

export default {
  start: 'node server.mjs',
  routes: 'node server.mjs --routes',
  signInPage: '/login',
  async signUp(user, role, t) {
    await create(user, '/signup', { email: user.email, code: `${role}-code` });
    if (!pages) user.headers.authorization = `Bearer ${user.cookies.session}`;
    const me = (await user.get('/me')).json.data;
    Object.assign(user, { id: me.id, fields: pages ? { csrf: me.csrf } : {} });
    if (!role || role === 'staff') return;
    await create(user, '/orgs', { name: 'Side job' });
    await create(user, `/invitations/${await create(t.owner, `${org}/invitations`, { role })}`);
  },
  records: {
    ...(tenants && {
      org: (t) => create(t.owner, '/orgs'),
      member: async (t) => (await t.user('member')).id,
      ...Object.fromEntries(kinds.map((kind) => [kind, (t) => create(t.owner, `${org}/${kind}s`)])),
      task: (t) => create(t.owner, `${org}/projects/{project}/tasks`, { label: '{label}' }),
    }),
    note: { who: 'own', make: (t) => create(t.owner, '/notes') },
    post: { who: 'public', make: (t) => create(t.owner, '/posts') },
  },
  outsiders: tenants && {
    async 'a removed member'(t) {
      const user = await t.user('admin');
      await t.owner.call('DELETE', `${org}/members/${user.id}`);
      return user;
    },
  },
  requests: {
    ...Object.fromEntries(['PATCH /me', 'POST /posts', 'POST /notes', 'POST /orgs'].map((name) => [name, body()])),
    ...Object.fromEntries(kinds.flatMap((kind) => [`POST ${ORG}/${kind}s`, `PATCH ${ORG}/${kind}s/:${kind}`]).map((name) => [name, body()])),
    [`PATCH ${ORG}/members/:member`]: [body({ role: 'admin' }), { ...body({ role: 'owner' }), who: 'owner' }],
    [`POST ${ORG}/invitations`]: body({ role: 'member' }),
    [`POST ${ORG}/projects/:project/tasks`]: body({ label: '{label}' }),
    [`GET ${ORG}/export`]: { query: { project: '{project}' } },
    'POST /invitations/:token': [
      invited,
      async (t) => {
        const { as, params } = await invited(t);
        await create(as, `/invitations/${params.token}`);
        return { as: await t.user(), params, who: 'nobody' };
      },
    ],
    'GET /feed/:task': (t) => signed(String(t.ids.org)),
    'POST /webhook'(t) {
      const raw = JSON.stringify({ org: t.ids.org });
      return { raw, ...signed(raw) };
    },
  },
};
