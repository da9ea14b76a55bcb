import { f, invalid } from "~/kit.server";
import { auth, newPassword, refused, revokeLinks } from "~/lib/auth.server";
import { clearLimit, limit } from "~/lib/rate-limit.server";
import { accountRoute } from "~/lib/route.server";

export { FormPage as default } from "~/ui";

export const loader = accountRoute(async (c) => ({
  title: "Change password",
  form: await c.form("Change password", { currentPassword: f.password(), newPassword }, async (values) => {
    await limit(`sign-in:${c.user.email}`, 5);
    const result = await auth.api
      .changePassword({
        body: { ...values, revokeOtherSessions: true },
        headers: c.request.headers,
        returnHeaders: true,
      })
      .catch(refused);
    if (!result) invalid("This is not your current password.", "currentPassword");
    await clearLimit(`sign-in:${c.user.email}`);
    await revokeLinks(c.user.id);
    return c.done("Your password has been changed.", "/", result.headers);
  }),
}));
export const action = loader;
