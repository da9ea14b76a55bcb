import { askToConfirm } from "~/accounts/address.server";
import { f } from "~/kit.server";
import { checkPassword } from "~/lib/auth.server";
import { accountRoute } from "~/lib/route.server";

export { FormPage as default } from "~/ui";

export const loader = accountRoute(async (c) => ({
  title: "Change email",
  form: await c.form("Change email", { email: f.email().label("New email"), password: f.password() }, async (v) => {
    await checkPassword(c, v.password);
    await askToConfirm(c.user.id, v.email);
    return c.done(`Open the link that we have sent to ${v.email}. Until then, your address stays the same.`);
  }),
}));
export const action = loader;
