export const checks = {
  'the page and all that it names are served': (context) => withSite(context, async ({ ask }) => {
    const page = await ask('GET', '/');
    assert.equal(page.status, 200, 'there is no page');
    assert.match(page.text, /name="viewport"/, 'it is not made for phones');
    let all = '';
    for (const [, address] of page.text.matchAll(/(?:src|href)="([^"#]+)"/g)) {
      const file = await ask('GET', new URL(address, 'http://here/').pathname);
      assert.equal(file.status, 200, `${address} is not served`);
      all += file.text;
    }
    assert.match(all, /prefers-color-scheme: dark/, 'it has no dark colours');
  }),
};
