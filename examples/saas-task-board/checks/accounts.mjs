export const checks = {
  'a session needs its cookie and its CSRF token': (context) => withSite(context, async ({ ask, signUp, dataDir }) => {
    const one = await signUp('one');
    assert.match(one.flags, /HttpOnly/i, 'scripts can read the cookie');
    assert.match(one.flags, /SameSite=(Strict|Lax)/i, 'the cookie goes along from other sites');
    assert.equal((await ask('GET', '/api/session')).status, 401);
    assert.equal((await ask('POST', '/api/sign-out', { as: { ...one, csrf: 'wrong' } })).status, 403);
    const headers = { origin: 'https://elsewhere.example' };
    assert.equal((await ask('POST', '/api/sign-out', { as: one, headers })).status, 403);
    assert.equal((await ask('POST', '/api/sign-out', { as: one })).status, 204);
    assert.equal((await ask('GET', '/api/session', { as: one })).status, 401, 'the session outlives the sign-out');
    const names = await readdir(dataDir);
    assert.ok(names.length > 0, 'nothing is on the disk');
    for (const name of names) {
      assert.ok(!(await readFile(path.join(dataDir, name), 'utf8')).includes(PASSWORD), `${name} has a password`);
    }
  }),
};
