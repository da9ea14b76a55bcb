import { redirect } from "react-router";
import { checkoutUrl, portalUrl, unavailable } from "~/billing/checkout.server";
import { setPlan } from "~/billing/plan.server";
import { PlanCards } from "~/billing/plan-cards";
import { paidPlans } from "~/billing/plans";
import { priceIdOf } from "~/billing/stripe.server";
import { sync } from "~/billing/sync.server";
import { stripeSubscriptions } from "~/db/schema/billing";
import { teamRoute } from "~/kit.server";
import { env } from "~/lib/env.server";
import { report } from "~/lib/errors.server";
import { limit } from "~/lib/rate-limit.server";
import { TEAM } from "~/site";
import { Badge, Card, Form, formatDate, Page, useLoaderData } from "~/ui";
import type { FormView } from "~/ui/form";

const notes: Record<string, string> = {
  incomplete: "The first payment has not been completed.",
  paused: "The subscription is paused.",
  past_due: "The plan continues while the payment is tried again.",
  unpaid: "The paid plan returns once the open invoice is paid.",
};

export const loader = teamRoute("member", async (c) => {
  const owner = c.can("owner");
  const live = owner && env.STRIPE_SECRET_KEY !== "";
  const simulated = owner && !live && !env.production;
  // All teams share Stripe's rate limit.
  const throttle = () => limit(`stripe:${c.team.id}`, 100);

  if (live && c.url.searchParams.has("returned")) {
    const message = await throttle()
      .then(() => sync(c.team.id))
      .then(
        () => "",
        (error) => {
          report(error, "Stripe");
          return "Your change will show here once the payment service has confirmed it.";
        },
      );
    throw await c.done(message, "~/billing/");
  }

  const { status, customerId, renewsAt, endsAt } = (await c.list(stripeSubscriptions)).at(0) ?? {};
  const offers: Record<string, FormView> = {};
  for (const plan of paidPlans()) {
    if (live && priceIdOf(plan)) {
      // The form also exists while it is hidden, to answer a tab that was opened earlier.
      const upgrade = await c.form(`Upgrade to ${plan.name}`, {}, async () => {
        await throttle();
        const url = await checkoutUrl(c, plan).catch(unavailable);
        return url ? redirect(url) : c.done(`This ${TEAM} already has a subscription.`);
      });
      if (!status || !customerId) offers[plan.name] = upgrade;
    } else if (simulated && plan !== c.team.plan) {
      const name = plan === paidPlans()[0] && !c.team.isPaid ? "on the paid plan" : `to ${plan.name}`;
      offers[plan.name] = await c.form(`Switch ${name}`, {}, () => switchTo(plan.name));
    }
  }

  async function switchTo(plan: string | false) {
    await setPlan(c.team.id, plan);
    return c.done("The plan has been changed.");
  }

  return {
    current: c.team.plan.name,
    lines: [
      notes[status ?? ""] ??
        (endsAt ? `It ends on ${formatDate(endsAt)}.` : renewsAt && `It renews on ${formatDate(renewsAt)}.`),
      !owner && "Only an owner can change the plan.",
      simulated && "Stripe is not set up. In development, you can switch the plan here.",
      owner && !live && !simulated && "Payments are not set up yet.",
      live && status && "Change the plan or the payment method, get invoices, or cancel:",
    ].filter((line) => typeof line === "string"),
    offers,
    manage:
      live &&
      !!customerId &&
      (await c.form("Manage billing", {}, async () => {
        await throttle();
        return redirect(await portalUrl(c).catch(unavailable));
      })),
    switchOff: simulated && c.team.isPaid && (await c.form("Switch off the paid plan", {}, () => switchTo(false))),
  };
});
export const action = loader;

export default function Billing() {
  const { current, lines, offers, manage, switchOff } = useLoaderData<typeof loader>();
  return (
    <Page title="Billing">
      <Card title={`Current plan: ${current}`}>
        {lines.map((line) => (
          <p key={line} className="muted">
            {line}
          </p>
        ))}
        <Form of={manage} />
        <Form of={switchOff} />
      </Card>
      <PlanCards
        action={({ name }) =>
          name === current && !offers[name] ? <Badge tone="good">Your plan</Badge> : <Form of={offers[name]} />
        }
      />
    </Page>
  );
}
