test('R5: only the owner deletes a note, and the others stay', async () => {
  const owner = await user();
  const member = await user('member', owner.team);
  await member('POST', '/api/notes', { text: 'stays' });
  const path = `/api/notes/${(await member('POST', '/api/notes', { text: 'goes' })).json.id}`;
  assert.equal((await member('DELETE', path)).status, 403);
  assert.equal((await owner('DELETE', path)).status, 204);
  assert.deepEqual((await member('GET', '/api/notes')).json.map((note) => note.text), ['stays']);
});
