import { askToConfirm } from "~/accounts/address.server";
import { emailConfirmations } from "~/db/schema/accounts";
import { env } from "~/lib/env.server";
import { accountRoute } from "~/lib/route.server";
import { A, Card, Form, Page, useLoaderData } from "~/ui";

export const loader = accountRoute(async (c) => {
  if (c.user.emailVerified) throw await c.done("Your address is confirmed.", "/");
  // The user may have corrected the address since signing up.
  const pending = (await c.list(emailConfirmations)).at(0);
  const email = pending?.email ?? c.user.email;
  return {
    email,
    development: !env.production,
    again: await c.form("Send a new link", {}, async () => {
      await askToConfirm(c.user.id, email, pending?.next);
      return c.done("A new link is on its way.");
    }),
  };
});
export const action = loader;

export default function CheckYourMail() {
  const { email, development, again } = useLoaderData<typeof loader>();
  return (
    <Page title="Confirm your address" narrow>
      <Card>
        <p>{`We have sent a link to ${email}. Open it to continue.`}</p>
        {development && <A to="/dev/mail">In development, read the mail here</A>}
        <Form of={again} />
      </Card>
      <A to="/accounts/email/">Use another address</A>
    </Page>
  );
}
