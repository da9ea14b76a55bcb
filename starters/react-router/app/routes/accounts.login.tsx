import { sampleUser } from "~/accounts/sample.server";
import { f, invalid, publicRoute } from "~/kit.server";
import { auth, refused } from "~/lib/auth.server";
import { clientAddress, nextPath } from "~/lib/http.server";
import { clearLimit, limit, refund } from "~/lib/rate-limit.server";
import { A, Card, Form, Page, useLoaderData } from "~/ui";
import { TrySample } from "~/ui/try-sample";

export const loader = publicRoute(async (c) => ({
  search: c.url.search,
  sample: !!(await sampleUser()),
  form: await c.form("Sign in", { email: f.email(), password: f.password() }, async (body) => {
    const address = `sign-in-from:${clientAddress(c.request)}`;
    await limit(address, 20);
    await limit(`sign-in:${body.email}`, 5);
    const result = await auth.api.signInEmail({ body, returnHeaders: true }).catch(refused);
    if (!result) invalid("The address or the password is wrong.");
    await refund(address);
    await clearLimit(`sign-in:${body.email}`);
    return c.done("", nextPath(c.url), result.headers);
  }),
}));
export const action = loader;

export default function SignIn() {
  const { form, search, sample } = useLoaderData<typeof loader>();
  return (
    <Page title="Sign in" narrow>
      <Card>
        <Form of={form} />
      </Card>
      <div className="heading">
        <A to="/accounts/password/reset/">Forgot your password?</A>
        <A to={`/accounts/signup/${search}`}>Create an account</A>
      </div>
      {sample && <TrySample />}
    </Page>
  );
}
