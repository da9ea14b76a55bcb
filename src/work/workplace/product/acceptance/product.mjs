// The product under test: the one at EZ_PRODUCT_URL, or else one that the worker starts for as long as this process asks it to.
import { once } from 'node:events';
import net from 'node:net';

async function askWorker(port) {
  const socket = net.connect({ host: '127.0.0.1', port, allowHalfOpen: true }).setEncoding('utf8');
  let received = '';
  socket.on('data', (text) => (received += text));
  const ended = once(socket, 'end');
  while (!received.includes('\n') && !socket.readableEnded) await Promise.race([once(socket, 'data'), ended]);
  const [answer] = received.split('\n', 1);
  const stop = async () => {
    socket.end();
    await ended;
    return received.slice(answer.length + 1);
  };
  return { ...JSON.parse(answer), stop };
}

const { EZ_PRODUCT_URL: given, EZ_PRODUCT_STARTER: starter } = process.env;
const product = given || !starter ? { url: given } : await askWorker(Number(starter));

/** Empty where the repository has no product, or it did not start. */
export const url = (product.url ?? '').replace(/\/+$/, '');
/** Why it did not start. */
export const startFailure = product.error;
/** Resolves to the end of its output; to an empty text where the worker has not started it for this process. */
export const stopProduct = product.stop ?? (async () => '');
if (url) process.env.EZ_PRODUCT_URL = url;
