// Puts the parts together: everything that the service offers is listed here.
import { fileURLToPath } from 'node:url';
import { createAccounts } from './accounts.js';
import { createBoard } from './board.js';
import { createHandler } from './http.js';
import { accountRoutes } from './routes/accounts.js';
import { boardRoutes } from './routes/board.js';
import { createThrottle } from './throttle.js';

const publicDir = fileURLToPath(new URL('../public', import.meta.url));

export function createApp({ database }) {
  const accounts = createAccounts({ database });
  const throttle = (limit) => createThrottle({ limit, windowMs: 15 * 60_000 });
  const health = async () => ({ body: (await database.query('SELECT true AS ok'))[0] });
  const routes = [
    { method: 'GET', path: '/api/health', access: 'anybody', handle: health },
    ...accountRoutes({ accounts, signIns: throttle(10), signUps: throttle(100) }),
    ...boardRoutes({ board: createBoard({ database }) }),
  ];
  const authenticate = (token) => accounts.session(token);
  return { handler: createHandler({ routes, authenticate, publicDir }), routes };
}
