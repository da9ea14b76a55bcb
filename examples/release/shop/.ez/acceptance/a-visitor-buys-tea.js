// Scenario: A visitor buys tea and sees it in the cart.
await page.goto(`${url}/`);
await page.getByRole('button', { name: 'Buy tea' }).click();
await expect(page.getByText('Tea is in the cart')).toBeVisible();
