import type { ActionFunctionArgs } from "react-router";
import { applyEvent } from "~/billing/events.server";
import { stripe } from "~/billing/stripe.server";
import { transaction } from "~/db/client.server";
import { env } from "~/lib/env.server";

export async function action({ request }: ActionFunctionArgs): Promise<Response> {
  if (!env.STRIPE_SECRET_KEY) return new Response("Stripe is not set up.", { status: 404 });
  const event = await (await stripe()).webhooks
    .constructEventAsync(await request.text(), request.headers.get("Stripe-Signature") ?? "", env.STRIPE_WEBHOOK_SECRET)
    .catch(() => null);
  if (!event) return new Response("The signature is not valid.", { status: 400 });
  await transaction(() => applyEvent(event));
  return new Response("ok");
}
