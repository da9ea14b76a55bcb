const { text } = require('node:stream/consumers');
const { Pool } = require('pg');
const { webhooks } = require('stripe')('sk_test_12345');

const database = new Pool();
const events = [];
require('node:http').createServer(async (request, response) => {
  if (request.method === 'POST') events.push(webhooks.constructEvent(await text(request), request.headers['stripe-signature'], 'whsec_test').type);
  const { rows } = await database.query('select 6 * 7 as answer');
  response.setHeader('content-type', 'text/html').end(`<h1>${rows[0].answer}</h1>${events}`);
}).listen(3100, '127.0.0.1');
