import { readdirSync } from 'node:fs';
import express from 'express';

export async function createApp(db) {
  const app = express().use(express.json(), express.static('public'));
  for (const name of readdirSync('src/routes')) (await import(`./routes/${name}`)).default(app, db);
  return app.use((error, _request, response, _next) => {
    if (!error.expose) console.error(error);
    response.status(error.status ?? 500).json({ error: error.expose ? error.message : 'internal error' });
  });
}
