import { connect, migrate } from './database.js';

await migrate(connect());
