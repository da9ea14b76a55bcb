import { eq } from "drizzle-orm";
import type { ActionFunctionArgs } from "react-router";
import { stripe } from "~/billing/stripe.server";
import { sync } from "~/billing/sync.server";
import { db, transaction } from "~/db/client.server";
import { stripeSubscriptions } from "~/db/schema/billing";
import { env } from "~/lib/env.server";

export async function action({ request }: ActionFunctionArgs): Promise<Response> {
  if (!env.STRIPE_SECRET_KEY) return new Response("Stripe is not set up.", { status: 404 });
  const event = await (await stripe()).webhooks
    .constructEventAsync(await request.text(), request.headers.get("Stripe-Signature") ?? "", env.STRIPE_WEBHOOK_SECRET)
    .catch(() => null);
  if (!event) return new Response("The signature is not valid.", { status: 400 });
  // An event only says whom to ask about, so its age does not matter. If this throws, Stripe sends it again.
  const { customer } = event.data.object as { customer?: unknown };
  if (typeof customer === "string") {
    const [known] = await db.select().from(stripeSubscriptions).where(eq(stripeSubscriptions.customerId, customer));
    if (known) await transaction(() => sync(known.teamId));
  }
  return new Response("ok");
}
