import { eq } from "drizzle-orm";
import type Stripe from "stripe";
import { db, lock } from "~/db/client.server";
import { stripeSubscriptions as subscriptions } from "~/db/schema/billing";
import { report } from "~/lib/errors.server";
import { absoluteUrl, queueMail } from "~/lib/mail.server";
import { site } from "~/site";
import { findTeam, ownerAddresses } from "~/teams/members.server";
import { hasFailed, PAYING } from "./plans";
import { missing, planOfPrice, stripe } from "./stripe.server";

/** The team's billing row. Other requests that ask for it wait until this transaction ends. */
export async function lockBilling(teamId: string) {
  await lock(`billing:${teamId}`);
  return (await db.select().from(subscriptions).where(eq(subscriptions.teamId, teamId))).at(0);
}

export const isLive = ({ status }: Stripe.Subscription) => status !== "canceled" && status !== "incomplete_expired";

/** The subscriptions that have not ended, or undefined if Stripe does not know the customer. */
export async function liveSubscriptions(customer: string): Promise<Stripe.Subscription[] | undefined> {
  const listed = await (await stripe()).subscriptions
    .list({ customer, limit: 100, expand: ["data.latest_invoice"] })
    .catch(missing);
  return listed?.data.filter(isLive);
}

const invoiceOf = (subscription?: Stripe.Subscription) => subscription?.latest_invoice as Stripe.Invoice | undefined;

/** If a first bank debit fails, Stripe voids the invoice and leaves the subscription active, with nothing to pay. */
const wasNeverPaid = (one: Stripe.Subscription): boolean =>
  one.status === "active" &&
  one.collection_method === "charge_automatically" &&
  invoiceOf(one)?.status === "void" &&
  invoiceOf(one)?.billing_reason === "subscription_create";

const toDate = (seconds?: number | null) => (seconds ? new Date(seconds * 1_000) : null);

/**
 * Copies a team's state from Stripe, and returns its subscriptions that have not ended. Call it in a transaction.
 * It asks under the lock, so an older answer never replaces a newer one.
 */
export async function sync(teamId: string): Promise<Stripe.Subscription[]> {
  const known = await lockBilling(teamId);
  if (!known?.customerId) return [];
  const warn = (text: string) => report(new Error(`${known.customerId} ${text}`), "Stripe");
  const listed = await liveSubscriptions(known.customerId);
  if (!listed && known.status) warn("had a subscription, but is unknown to the account of STRIPE_SECRET_KEY.");
  for (const { id } of listed?.filter(wasNeverPaid) ?? []) {
    await (await stripe()).subscriptions.cancel(id);
    await announceFailure(teamId, "The subscription has ended, and you can choose a plan again");
  }
  const live = listed?.filter((one) => !wasNeverPaid(one)) ?? [];
  if (live.length > 1) warn(`has ${live.length} subscriptions.`);

  const current = live.find(({ status }) => PAYING.includes(status)) ?? live.at(0);
  const failure = invoiceOf(current)?.last_finalization_error;
  if (failure) warn(`keeps its plan, but Stripe cannot issue its invoice: ${failure.message}`);
  const item = current?.items.data.at(0);
  const priceId = item?.price.id ?? null;
  const onSale = planOfPrice(priceId);
  if (priceId && !onSale && priceId !== known.priceId) warn(`pays ${priceId}, which no STRIPE_PRICE_ variable names.`);
  // Whoever pays a price that is no longer on sale keeps the plan that it bought.
  const earlier = priceId === known.priceId ? known.plan : current?.metadata.plan;
  await db
    .update(subscriptions)
    .set({
      status: current?.status ?? null,
      priceId,
      plan: onSale?.name ?? earlier ?? null,
      renewsAt: toDate(item?.current_period_end),
      endsAt: toDate(current?.cancel_at_period_end ? item?.current_period_end : current?.cancel_at),
    })
    .where(eq(subscriptions.id, known.id));
  if (hasFailed(current?.status) && !hasFailed(known.status))
    await announceFailure(teamId, `To keep your ${site.name} plan, please update the payment method`);
  return live;
}

async function announceFailure(teamId: string, advice: string): Promise<void> {
  const { name } = (await findTeam(teamId))!;
  for (const email of await ownerAddresses(teamId)) {
    await queueMail({
      to: email,
      subject: `The payment for ${name} has failed`,
      text: `${advice}:\n\n${absoluteUrl(`/t/${teamId}/billing/`)}\n`,
    });
  }
}
