import { redirect } from "react-router";
import { setPlan } from "~/billing/plan.server";
import { checkoutUrl, portalUrl } from "~/billing/stripe.server";
import { stripeSubscriptions } from "~/db/schema/billing";
import { teamRoute } from "~/kit.server";
import { env } from "~/lib/env.server";
import { Badge, Card, Form, Page, useLoaderData } from "~/ui";

export const loader = teamRoute("member", async (c) => {
  const paid = c.team.isPaid;
  const owner = c.can("owner");
  const live = owner && env.STRIPE_SECRET_KEY !== "";
  const customer = (await c.list(stripeSubscriptions)).find((row) => row.customerId)?.customerId;
  return {
    paid,
    owner,
    pending: !paid && c.url.searchParams.has("checkout"),
    upgrade: live && !paid && (await c.form("Upgrade", {}, async () => redirect(await checkoutUrl(c, customer)))),
    manage:
      live && !!customer && (await c.form("Manage billing", {}, async () => redirect(await portalUrl(c, customer)))),
    toggle:
      owner &&
      !live &&
      !env.production &&
      (await c.form(`Switch ${paid ? "off" : "on"} the paid plan`, {}, async () => {
        await setPlan(c.team.id, !paid);
        return c.done("The plan has been changed.");
      })),
  };
});
export const action = loader;

export default function Billing() {
  const { paid, owner, pending, upgrade, manage, toggle } = useLoaderData<typeof loader>();
  return (
    <Page title="Billing">
      <Card title="Your plan">
        <Badge tone={paid ? "good" : undefined}>{paid ? "Paid plan" : "Free plan"}</Badge>
        {pending ? (
          <p>We are waiting for the confirmation of your payment. Reload this page in a moment.</p>
        ) : (
          <Form of={upgrade} />
        )}
        <Form of={manage} />
        {toggle && <p className="muted">Stripe is not set up. In development, you can switch the plan here.</p>}
        <Form of={toggle} />
        {!(upgrade || manage || toggle) && (
          <p className="muted">{owner ? "Payments are not set up yet." : "Only an owner can change the plan."}</p>
        )}
      </Card>
    </Page>
  );
}
