import type Stripe from "stripe";
import { env } from "~/lib/env.server";
import { type Plan, paidPlans } from "./plans";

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

export const priceVariable = (plan: Plan): string =>
  plan === paidPlans()[0] ? "STRIPE_PRICE_ID" : `STRIPE_PRICE_${plan.name.toUpperCase().replace(/\W+/g, "_")}`;

export const priceIdOf = (plan: Plan): string | undefined => env.prices[priceVariable(plan)];

export const planOfPrice = (id: string | null): Plan | undefined => paidPlans().find((plan) => priceIdOf(plan) === id);

/** For `.catch`: gives null for an object that Stripe does not have, such as one from test mode. */
export function missing(error: Error & { code?: string }): null {
  if (error.code === "resource_missing") return null;
  throw error;
}
