import { absoluteUrl, invalid, type TeamContext } from "~/kit.server";
import { env } from "~/lib/env.server";
import { report } from "~/lib/errors.server";
import { site } from "~/site";
import { decimalsOf } from "~/ui/money";
import { refreshCustomer, saveCustomer } from "./customer.server";
import type { Plan } from "./plans";
import { missing, priceIdOf, priceVariable, stripe } from "./stripe.server";
import { liveSubscriptions, sync } from "./sync.server";

/** For `.catch` in a form. */
export function unavailable(error: Error): never {
  report(error, "Stripe");
  invalid("The payment service is not available. Try again later.");
}

// If the request fails later, a new customer is forgotten. That is harmless, as nobody has received a way to pay.
async function customerOf({ team, user }: TeamContext): Promise<string> {
  const existing = await refreshCustomer(team.id);
  if (existing) return existing.id;
  const { customers } = await stripe();
  const { id: customerId } = await customers.create({
    name: team.name,
    email: user.email,
    metadata: { team_id: team.id, contact: user.email },
  });
  await saveCustomer(team.id, customerId);
  return customerId;
}

/** Afterwards no new subscription can appear, so call it before `sync`. */
async function closeCheckouts(customer: string): Promise<void> {
  const { sessions } = (await stripe()).checkout;
  for (const { id } of (await sessions.list({ customer, status: "open", limit: 100 }).catch(missing))?.data ?? []) {
    await sessions.expire(id).catch(async (error) => {
      // Stripe refuses if the session has just been paid.
      if ((await sessions.retrieve(id)).status === "open") throw error;
    });
  }
}

// Where Stripe's unit differs from ISO 4217's: https://docs.stripe.com/currencies
const STRIPE_DECIMALS: Record<string, number> = { isk: 2, mga: 0, ugx: 2 };

/** Nobody is charged another price than the one that the page shows. */
async function checkedPrice(plan: Plan): Promise<string> {
  const { id, unit_amount, currency, recurring } = await (await stripe()).prices.retrieve(priceIdOf(plan)!);
  const decimals = decimalsOf(currency);
  const amount = (Number(unit_amount) * 10 ** decimals) / 10 ** (STRIPE_DECIMALS[currency] ?? decimals);
  const charged = `${amount} ${currency} every ${recurring?.interval_count ?? 1} ${recurring?.interval}`;
  const shown = `${plan.price} ${site.currency.toLowerCase()} every 1 ${plan.interval ?? "month"}`;
  if (charged !== shown) throw new Error(`${priceVariable(plan)} costs ${charged}, but app/product.ts says ${shown}.`);
  return id;
}

/** Opens the team's only Checkout session. Returns null if the team already has a subscription. */
export async function checkoutUrl(c: TeamContext, plan: Plan): Promise<string | null> {
  const price = await checkedPrice(plan);
  const customer = await customerOf(c);
  await closeCheckouts(customer);
  if ((await sync(c.team.id)).length > 0) return null;
  const back = absoluteUrl(`/t/${c.team.id}/billing/`);
  const session = await (await stripe()).checkout.sessions.create({
    mode: "subscription",
    customer,
    line_items: [{ price, quantity: 1 }],
    client_reference_id: c.team.id,
    subscription_data: { metadata: { team_id: c.team.id, plan: plan.name } },
    ...(env.STRIPE_TAX === "true" && {
      automatic_tax: { enabled: true },
      tax_id_collection: { enabled: true },
      customer_update: { address: "auto", name: "auto" },
    }),
    success_url: `${back}?returned=1`,
    cancel_url: back,
  });
  return session.url;
}

export async function portalUrl(c: TeamContext): Promise<string> {
  const session = await (await stripe()).billingPortal.sessions.create({
    customer: await customerOf(c),
    return_url: absoluteUrl(`/t/${c.team.id}/billing/?returned=1`),
  });
  return session.url;
}

/** Ends all charges. No rollback undoes this, so it is the last step of deleting a team. */
export async function cancelBilling(customer: string): Promise<void> {
  await closeCheckouts(customer);
  for (const { id } of (await liveSubscriptions(customer)) ?? []) await (await stripe()).subscriptions.cancel(id);
}
