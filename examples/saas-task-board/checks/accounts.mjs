export const checks = {
  'a session needs its cookie and its CSRF token': (context) => withSite(context, async ({ ask, signUp }) => {
    const one = await signUp('one');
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
};
