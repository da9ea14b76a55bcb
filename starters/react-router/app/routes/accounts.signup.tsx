import { askToConfirm } from "~/accounts/address.server";
import { f, invalid, publicRoute } from "~/kit.server";
import { auth, newPassword, refused } from "~/lib/auth.server";
import { clientAddress, nextPath } from "~/lib/http.server";
import { limit } from "~/lib/rate-limit.server";
import { A, Card, Form, Page, useLoaderData } from "~/ui";

export const loader = publicRoute(async (c) => ({
  search: c.url.search,
  form: await c.form("Sign up", { email: f.email(), password: newPassword }, async (values) => {
    await limit(`sign-up:${clientAddress(c.request)}`, 50);
    const body = { ...values, name: values.email.split("@")[0] };
    const result = await auth.api.signUpEmail({ body, returnHeaders: true }).catch(refused);
    if (!result) invalid("An account with this address already exists.", "email");
    await askToConfirm(result.response.user.id, values.email, nextPath(c.url));
    return c.done("", nextPath(c.url), result.headers);
  }),
}));
export const action = loader;

export default function SignUp() {
  const { form, search } = useLoaderData<typeof loader>();
  return (
    <Page title="Create your account" narrow>
      <Card>
        <Form of={form} />
      </Card>
      <A to={`/accounts/login/${search}`}>I already have an account</A>
    </Page>
  );
}
