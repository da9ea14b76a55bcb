export const checks = {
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
