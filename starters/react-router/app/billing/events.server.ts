import { eq } from "drizzle-orm";
import type Stripe from "stripe";
import { db } from "~/db/client.server";
import { stripeEvents, stripeSubscriptions as subscriptions } from "~/db/schema/billing";
import { teams } from "~/db/schema/teams";
import { isUuid } from "~/lib/http.server";

type State = { status: string; eventAt: Date };

// Events have whole seconds, so their time alone cannot order them. A subscription never returns to an earlier stage.
const stages: Record<string, number> = { incomplete: 0, canceled: 2, incomplete_expired: 2 };
const stage = ({ status }: State): number => stages[status] ?? 1;

function supersedes(next: State, known: State): boolean {
  return stage(next) === stage(known) ? next.eventAt >= known.eventAt : stage(next) > stage(known);
}

/** Records a subscription's state, unless the event is repeated or late. Call it in a transaction. */
export async function applyEvent(event: Stripe.Event): Promise<void> {
  if (!event.type.startsWith("customer.subscription.")) return;
  const { id: stripeId, status, customer, metadata } = event.data.object as Stripe.Subscription;
  if (!isUuid(metadata?.team_id)) return;
  // The lock puts events that arrive together in a sequence.
  const [team] = await db.select().from(teams).where(eq(teams.id, metadata.team_id)).for("no key update");
  if (!team) return;
  const fresh = await db.insert(stripeEvents).values({ id: event.id }).onConflictDoNothing().returning();
  if (fresh.length === 0) return;

  const next = { status, eventAt: new Date(event.created * 1_000) };
  const [known] = await db.select().from(subscriptions).where(eq(subscriptions.stripeId, stripeId));
  if (!known) {
    const customerId = typeof customer === "string" ? customer : customer.id;
    await db.insert(subscriptions).values({ ...next, teamId: team.id, stripeId, customerId });
  } else if (event.type !== "customer.subscription.created" && supersedes(next, known)) {
    await db.update(subscriptions).set(next).where(eq(subscriptions.id, known.id));
  }
}
