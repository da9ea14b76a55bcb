// The beginning of each check that uses the service over HTTP.
import assert from 'node:assert/strict';
import http from 'node:http';

const PASSWORD = 'a long enough one';

async function withSite({ load, database }, use) {
  const { createApp } = await load('src/app.js');
  const { handler } = createApp({ database: await database() });
  const server = http.createServer(handler).listen(0, '127.0.0.1');
  await new Promise((resolve) => server.once('listening', resolve));
  const base = `http://127.0.0.1:${server.address().port}`;
  const ask = async (method, address, { as, body, headers } = {}) => {
    const sent = { connection: 'close', ...(as && { cookie: as.cookie, 'x-csrf-token': as.csrf }), ...headers };
    if (body) sent['content-type'] = 'application/json';
    const answer = await fetch(base + address, { method, headers: sent, body: body && JSON.stringify(body) });
    const text = await answer.text();
    return { status: answer.status, text, headers: answer.headers, cookie: answer.headers.get('set-cookie') ?? '' };
  };
  const signUp = async (team) => {
    const body = { team, name: team, email: `${team}@example.com`, password: PASSWORD };
    const answer = await ask('POST', '/api/sign-up', { body });
    assert.equal(answer.status, 201, 'sign-up does not answer 201');
    return { ...JSON.parse(answer.text), cookie: answer.cookie.split(';')[0], flags: answer.cookie };
  };
  try {
    await use({ ask, signUp });
  } finally {
    await new Promise((resolve) => server.close(resolve));
  }
}
