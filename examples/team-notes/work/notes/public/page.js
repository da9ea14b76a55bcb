async function show() {
  const answer = await fetch('/api/notes');
  const notes = answer.ok ? await answer.json() : [];
  document.forms.account.hidden = answer.ok;
  document.forms.note.hidden = !answer.ok;
  document.querySelector('ul').replaceChildren(...notes.map((note) => Object.assign(document.createElement('li'), { textContent: note.text })));
}

document.addEventListener('submit', async (event) => {
  event.preventDefault();
  const { target: form, submitter } = event;
  const body = JSON.stringify(Object.fromEntries(new FormData(form)));
  const answer = await fetch(submitter.value, { method: 'POST', headers: { 'content-type': 'application/json' }, body });
  document.querySelector('[role=alert]').textContent = (await answer.json()).error ?? '';
  if (answer.ok) form.reset();
  await show();
});

await show();
