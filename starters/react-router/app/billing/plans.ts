import { site } from "~/site";

export type Plan = {
  name: string;
  /** In the smallest unit of the product's currency. */
  price: number;
  /** "month", the default, or "year". */
  interval?: string;
  /** By table name, "members", or a name for `c.checkLimit`. What is not listed is unlimited. */
  limits?: Record<string, number | undefined>;
  /** Further lines for the pricing page. */
  features?: string[];
};

export const paidPlans = (): Plan[] => site.plans.filter(({ price }) => price > 0);

export const limitNames = (): string[] => [...new Set(site.plans.flatMap(({ limits = {} }) => Object.keys(limits)))];

/** A product that declares no free plan gives none of what its plans limit. */
const freePlan = (): Plan =>
  site.plans.find(({ price }) => price === 0) ?? {
    name: "Free",
    price: 0,
    limits: Object.fromEntries(limitNames().map((name) => [name, 0])),
  };

// A team keeps its plan while Stripe retries a failed payment.
export const PAYING = ["active", "trialing", "past_due"];

export const hasFailed = (status?: string | null): boolean => status === "past_due" || status === "unpaid";

export function standing(subscription?: { status: string | null; plan: string | null } | null) {
  const isPaid = PAYING.includes(subscription?.status ?? "");
  const paid = paidPlans().find(({ name }) => name === subscription?.plan) ?? paidPlans().at(0);
  return { isPaid, plan: (isPaid && paid) || freePlan(), paymentFailed: hasFailed(subscription?.status) };
}

/** Tells an owner that leaving does not stop the charges to their card. */
export const chargesAfterLeaving = (
  teams: (ReturnType<typeof standing> & { name: string; role: string })[],
): string[] =>
  teams
    .filter(({ role, isPaid, paymentFailed }) => role === "owner" && (isPaid || paymentFailed))
    .map(
      ({ name }) =>
        `This does not end the subscription of ${name}. If you pay for it, first cancel it or change the payment method under Billing.`,
    );
