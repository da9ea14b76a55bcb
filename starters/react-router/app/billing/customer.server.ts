import { eq } from "drizzle-orm";
import type Stripe from "stripe";
import { db } from "~/db/client.server";
import { stripeSubscriptions as subscriptions } from "~/db/schema/billing";
import { report } from "~/lib/errors.server";
import { isUuid } from "~/lib/http.server";
import { findTeam, ownerAddresses } from "~/teams/members.server";
import { missing, planOfPrice, stripe } from "./stripe.server";
import { isLive, lockBilling, sync } from "./sync.server";

/**
 * The team's Stripe customer, if there is one. Stripe mails invoices to its address, so that passes from a former
 * owner to a present one. An address that someone entered in the portal differs from `metadata.contact`, and stays.
 */
export async function refreshCustomer(teamId: string): Promise<Stripe.Customer | null> {
  const known = await lockBilling(teamId);
  if (!known?.customerId) return null;
  const { customers } = await stripe();
  const customer = await customers.retrieve(known.customerId).catch(missing);
  if (!customer || customer.deleted) return null;
  const owners = await ownerAddresses(teamId);
  const contact = customer.metadata?.contact;
  if (!contact || contact !== customer.email || owners.includes(contact)) return customer;
  return customers.update(customer.id, { email: owners[0], metadata: { contact: owners[0] } });
}

export async function saveCustomer(teamId: string, customerId: string): Promise<void> {
  await db
    .insert(subscriptions)
    .values({ teamId, customerId })
    .onConflictDoUpdate({ target: subscriptions.teamId, set: { customerId } });
}

/** Finds the paying customers that the database lacks, as it does after a restore. */
export async function recoverCustomers(): Promise<void> {
  for await (const one of (await stripe()).subscriptions.list({ limit: 100 })) {
    const [customerId, teamId] = [String(one.customer), one.metadata.team_id];
    if (!isLive(one) || !isUuid(teamId)) continue;
    if (await db.$count(subscriptions, eq(subscriptions.customerId, customerId))) continue;
    if ((await findTeam(teamId)) && !(await lockBilling(teamId))?.customerId) {
      await saveCustomer(teamId, customerId);
      await sync(teamId);
    } else if (planOfPrice(one.items.data[0].price.id)) {
      report(new Error(`${customerId} pays for ${teamId}, which does not exist or has another customer.`), "Stripe");
    }
  }
}
