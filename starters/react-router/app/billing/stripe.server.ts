import type Stripe from "stripe";
import { absoluteUrl, invalid, type TeamContext } from "~/kit.server";
import { env } from "~/lib/env.server";

export async function stripe(): Promise<Stripe> {
  // Loaded on first use, which keeps it out of the start-up time.
  const { default: Client } = await import("stripe");
  const url = new URL(env.STRIPE_API_URL || "https://api.stripe.com");
  const protocol = url.protocol === "http:" ? "http" : "https";
  return new Client(env.STRIPE_SECRET_KEY, {
    protocol,
    host: url.hostname,
    port: url.port || undefined,
    timeout: 10_000,
    maxNetworkRetries: 1,
  });
}

function unavailable(error: Error): never {
  console.error(`Stripe: ${error.message}`);
  invalid("The payment service is not available. Try again later.");
}

export async function checkoutUrl({ team, user }: TeamContext, customer?: string | null): Promise<string> {
  const back = absoluteUrl(`/t/${team.id}/billing/`);
  const session = await (await stripe()).checkout.sessions
    .create({
      mode: "subscription",
      line_items: [{ price: env.STRIPE_PRICE_ID, quantity: 1 }],
      ...(customer ? { customer } : { customer_email: user.email }),
      client_reference_id: team.id,
      subscription_data: { metadata: { team_id: team.id } },
      success_url: `${back}?checkout=done`,
      cancel_url: back,
    })
    .catch(unavailable);
  return session.url ?? unavailable(new Error("Checkout has no address"));
}

export async function portalUrl({ team }: TeamContext, customer: string): Promise<string> {
  const session = await (await stripe()).billingPortal.sessions
    .create({ customer, return_url: absoluteUrl(`/t/${team.id}/billing/`) })
    .catch(unavailable);
  return session.url;
}
