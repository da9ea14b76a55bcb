import { createApp } from './app.js';

for (const { route } of (await createApp()).router.stack) {
  for (const method of Object.keys(route?.methods ?? {})) console.log(method.toUpperCase(), route.path);
}
