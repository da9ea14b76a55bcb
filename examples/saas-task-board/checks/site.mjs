// The beginning of each check that uses the service over HTTP.
import assert from 'node:assert/strict';
import { mkdtemp, readFile, readdir, rm } from 'node:fs/promises';
import http from 'node:http';
import os from 'node:os';
import path from 'node:path';

const PASSWORD = 'a long enough one';

async function withSite({ load }, use) {
  const { createApp } = await load('src/app.js');
  const dataDir = await mkdtemp(path.join(os.tmpdir(), 'check-site-'));
  const { handler } = await createApp({ dataDir });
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
    await use({ ask, signUp, dataDir });
  } finally {
    await new Promise((resolve) => server.close(resolve));
    await rm(dataDir, { recursive: true });
  }
}
