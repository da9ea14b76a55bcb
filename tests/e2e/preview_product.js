// A product for the tests of previews: it tells what it has got, and misbehaves on request.
const fs = require('fs');
const { createHash, randomUUID } = require('crypto');

const started = randomUUID();
const routes = {
  '/': (request, answer) => answer.setHeader('Content-Type', 'text/html').end(`<!doctype html><title>Shop</title><h1>${fs.readFileSync('title.txt')}</h1>`),
  '/started': (request, answer) => answer.end(started),
  '/headers': (request, answer) => answer.setHeader('Access-Control-Allow-Origin', request.headers.origin ?? '*')
    .setHeader('Access-Control-Allow-Credentials', 'true').end(JSON.stringify(request.headers)),
  '/knows': (request, answer) => answer.end(JSON.stringify([process.env, fs.readFileSync('/ez/input.json', 'utf8')])),
  '/echo': (request, answer) => request.pipe(answer),
  // An answer that begins before the request has ended closes the connection.
  '/echo-whole': async (request, answer) => answer.end(Buffer.concat(await request.toArray())),
  '/stream': (request, answer) => answer.write('first\n'),
  '/set': (request, answer, query) => {
    for (const [name, value] of query) answer.appendHeader(name, value);
    answer.end();
  },
  '/raw': (request, answer, query) => request.socket.end(query.get('text')),
  '/crash': () => { console.log('out of <b>luck</b>'); process.exit(3); },
};

require('http').createServer((request, answer) => {
  const { pathname, searchParams } = new URL(request.url, 'http://product');
  if (process.env.ALLOWED_HOST && !request.headers.host.startsWith(`${process.env.ALLOWED_HOST}:`)) return answer.writeHead(400).end();
  if (searchParams.has('say')) console.log(searchParams.get('say'));
  (routes[pathname] ?? (() => answer.writeHead(404).end()))(request, answer, searchParams);
}).on('upgrade', (request, socket) => {
  const accept = createHash('sha1').update(request.headers['sec-websocket-key'] + '258EAFA5-E914-47DA-95CA-C5AB0DC85B11').digest('base64');
  socket.on('error', () => {});
  socket.write(`HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Accept: ${accept}\r\n\r\n`);
  if (request.url === '/bytes') return socket.pipe(socket);
  socket.on('data', (frame) => {  // one short masked message
    const text = frame.subarray(6).map((byte, at) => byte ^ frame[2 + (at % 4)]);
    socket.write(Buffer.concat([Buffer.from([frame[0], text.length]), text]));
  });
}).listen(process.env.PORT);
