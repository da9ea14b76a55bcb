export const checks = {
  'the service answers, and cannot be framed or sniffed': (context) => withSite(context, async ({ ask }) => {
    const { status, text, headers } = await ask('GET', '/api/health');
    assert.deepEqual([status, JSON.parse(text)], [200, { ok: true }]);
    assert.equal(headers.get('x-content-type-options'), 'nosniff');
    assert.match(headers.get('content-security-policy'), /frame-ancestors 'none'/);
    assert.equal((await ask('GET', '/api/nothing')).status, 404);
  }),
};
