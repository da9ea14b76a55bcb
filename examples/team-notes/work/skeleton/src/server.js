import { createApp } from './app.js';
import { connect } from './database.js';

const app = await createApp(connect());
const server = app.listen(process.env.PORT ?? 3000, process.env.HOST ?? '127.0.0.1');
server.on('listening', () => console.log(`listening on port ${server.address().port}`));
