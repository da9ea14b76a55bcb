import { and, eq, gt } from "drizzle-orm";
import { confirmAddress } from "~/accounts/address.server";
import { emailConfirmations as links } from "~/db/schema/accounts";
import { found } from "~/kit.server";
import { accountRoute } from "~/lib/route.server";
import { Card, Form, Page, useLoaderData } from "~/ui";

export const loader = accountRoute(async (c) => {
  const where = and(eq(links.token, c.params.emailConfirmation), gt(links.expiresAt, new Date()));
  const { email, next } = found((await c.list(links, { where })).at(0));
  return {
    email,
    form: await c.form("Confirm", {}, async () => {
      await confirmAddress(c.user, email);
      return c.done("Your address is confirmed.", next);
    }),
  };
});
export const action = loader;

export default function Confirmation() {
  const { email, form } = useLoaderData<typeof loader>();
  return (
    <Page title="Confirm your address" narrow>
      <Card>
        <p>{`Your account will use ${email}.`}</p>
        <Form of={form} />
      </Card>
    </Page>
  );
}
