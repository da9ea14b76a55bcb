export const checks = {
  'a session needs its cookie and its CSRF token': (context) => withSite(context, async ({ ask, signUp }) => {
    const one = await signUp('alone');
    assert.match(one.flags, /HttpOnly/i, 'scripts can read the cookie');
    assert.match(one.flags, /SameSite=(Strict|Lax)/i, 'the cookie goes along from other sites');
    assert.equal((await ask('GET', '/api/session')).status, 401);
    assert.equal((await ask('POST', '/api/sign-out', { as: { ...one, csrf: 'wrong' } })).status, 403);
    const headers = { origin: 'https://elsewhere.example' };
    assert.equal((await ask('POST', '/api/sign-out', { as: one, headers })).status, 403);
    assert.equal((await ask('POST', '/api/sign-out', { as: one })).status, 204);
    assert.equal((await ask('GET', '/api/session', { as: one })).status, 401, 'the session outlives the sign-out');
    const users = JSON.stringify(await (await context.database()).query('SELECT * FROM users'));
    assert.ok(users.includes('scrypt$') && !users.includes(PASSWORD), 'the database has a password, or no hash');
  }),
  'two teams do not see each other': (context) => withSite(context, async ({ ask, signUp }) => {
    const [one, two] = [await signUp('one'), await signUp('two')];
    const made = await ask('POST', '/api/tasks', { as: one, body: { title: 'secret of one' } });
    assert.equal(made.status, 201, 'a task is not made');
    const { id } = JSON.parse(made.text);
    assert.ok(!(await ask('GET', '/api/tasks', { as: two })).text.includes('secret'), 'a task is seen');
    assert.equal((await ask('PATCH', `/api/tasks/${id}`, { as: two, body: { title: 'x' } })).status, 404);
    assert.equal((await ask('DELETE', `/api/tasks/${id}`, { as: two })).status, 404);
    assert.ok(!(await ask('GET', '/api/members', { as: two })).text.includes('one@example.com'), 'a member is seen');
    assert.ok((await ask('GET', '/api/tasks', { as: one })).text.includes('secret of one'), 'the task is gone');
  }),
};
