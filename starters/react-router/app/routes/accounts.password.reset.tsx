import { f, publicRoute } from "~/kit.server";
import { auth } from "~/lib/auth.server";
import { clientAddress } from "~/lib/http.server";
import { limit } from "~/lib/rate-limit.server";

export { FormPage as default } from "~/ui";

export const loader = publicRoute(async (c) => ({
  title: "Reset your password",
  form: await c.form("Send reset link", { email: f.email() }, async (body) => {
    await limit(`reset-from:${clientAddress(c.request)}`, 20);
    await limit(`reset:${body.email}`, 5);
    await auth.api.requestPasswordReset({ body });
    return c.done("If this address has an account, a link is on its way.");
  }),
}));
export const action = loader;
