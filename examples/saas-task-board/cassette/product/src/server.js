// node src/server.js: serves the board until it is told to stop. PORT and HOST say where.
import http from 'node:http';
import { createApp } from './app.js';
import { openDatabase } from './database.js';

const port = Number(process.env.PORT ?? 8080);
const host = process.env.HOST ?? '127.0.0.1';

const database = await openDatabase();
const app = createApp({ database });
const server = http.createServer(app.handler);
server.requestTimeout = 30_000;
server.listen(port, host, () => {
  const { address, port: taken } = server.address();
  console.log(`task board: http://${address.includes(':') ? `[${address}]` : address}:${taken}`);
});

for (const signal of ['SIGINT', 'SIGTERM']) {
  process.once(signal, () => {
    server.close(() => database.close());
    server.closeIdleConnections();
  });
}
