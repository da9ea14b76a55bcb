test('R6: the #words of a note are its tags, sorted and in lower case', async () => {
  const owner = await user();
  for (const text of ['#Sales and #legal, again #sales', 'only # a sign']) await owner('POST', '/api/notes', { text });
  assert.deepEqual((await owner('GET', '/api/notes')).json.map((note) => note.tags), [[], ['legal', 'sales']]);
});
