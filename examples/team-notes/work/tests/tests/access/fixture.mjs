export default {
  start: 'node src/server.js',
  routes: 'node src/list-routes.js',
  async signUp(user, role, t) {
    const account = { email: user.email, password: user.password };
    if (role) await t.owner.post('/api/members', account);
    await user.post(role ? '/api/sign-in' : '/api/sign-up', { ...account, team: '{mark}' });
  },
  records: {
    team: async (t) => (await t.owner.get('/api/me')).json.team,
    note: async (t) => (await t.owner.post('/api/notes', { text: '{mark}' })).json.id,
  },
  requests: {
    'POST /api/members': { json: { email: '{mark}@example.org', password: 'long enough' } },
    'POST /api/notes': { json: { text: '{mark}' } },
  },
};
