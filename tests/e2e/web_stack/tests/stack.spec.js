// What the prompts services/mail and services/stripe tell agents.
const { test, expect } = require('@playwright/test');
const stripe = require('stripe')('sk_test_12345', { host: '127.0.0.1', port: 8420, protocol: 'http' });

test('a page shows data', async ({ page }) => {
  await page.goto('/');
  await expect(page.getByRole('heading')).toHaveText('42');
  expect((await page.screenshot()).length).toBeGreaterThan(0);
});

test('mail is caught', async ({ request }) => {
  await require('nodemailer').createTransport('smtp://127.0.0.1:1025').sendMail({ from: 'a@x.test', to: 'b@x.test', text: 'Hello' });
  const get = async (path) => (await request.get(`http://127.0.0.1:8025/api/v1/${path}`)).json();
  const { messages } = await get('search?query=to:b@x.test');
  expect((await get(`message/${messages[0].ID}`)).Text).toContain('Hello');
});

test('payments send signed webhooks', async ({ request, baseURL }) => {
  await request.post('http://127.0.0.1:8420/_config/webhooks/app', { data: { url: baseURL, secret: 'whsec_test' } });
  await stripe.plans.create({ id: 'pro', amount: 900, currency: 'usd', interval: 'month', product: { name: 'Pro' } });
  const subscribe = async (card) => {
    const { id: customer } = await stripe.customers.create({ email: 'b@x.test' });
    const method = await stripe.paymentMethods.attach(card, { customer });
    await stripe.customers.update(customer, { invoice_settings: { default_payment_method: method.id } });
    return stripe.subscriptions.create({ customer, items: [{ plan: 'pro' }] });
  };
  const paid = await subscribe('pm_card_visa');
  expect(paid.status).toBe('active');
  expect((await subscribe('pm_card_chargeCustomerFail')).status).toBe('incomplete');
  await expect(subscribe('pm_card_visa_chargeDeclined')).rejects.toMatchObject({ statusCode: 402 });
  await stripe.subscriptions.cancel(paid.id);
  for (const event of ['invoice.payment_succeeded', 'customer.subscription.created', 'customer.subscription.deleted']) {
    await expect.poll(async () => (await request.get('/')).text(), { timeout: 25_000 }).toContain(event);
  }
});

test('a page makes a card token', async ({ page }) => {
  await page.goto('/');
  await page.addScriptTag({ url: 'http://127.0.0.1:8420/js.stripe.com/v3/' });
  await page.evaluate(() => {
    window.client = Stripe('pk_test_12345');
    window.card = client.elements().create('card');
    card.mount('h1');
  });
  for (const [name, value] of Object.entries({ number: '4242424242424242', exp_month: '12', exp_year: '39', cvc: '123' })) {
    await page.getByPlaceholder(name).fill(value);
  }
  const { token } = await page.evaluate(() => client.createToken(card));
  const { id: customer } = await stripe.customers.create({ email: 'c@x.test' });
  await stripe.customers.createSource(customer, { source: token.id });
  const plan = await stripe.plans.create({ amount: 900, currency: 'usd', interval: 'month', product: { name: 'Team' } });
  expect((await stripe.subscriptions.create({ customer, items: [{ plan: plan.id }] })).status).toBe('active');
});
