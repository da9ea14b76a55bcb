import { found, publicRoute } from "~/kit.server";
import { auth, newPassword, refused } from "~/lib/auth.server";
import { clearLimit } from "~/lib/rate-limit.server";

export { FormPage as default } from "~/ui";

export const loader = publicRoute(async (c) => {
  const token = c.params.passwordReset;
  const { internalAdapter } = await auth.$context;
  const link = found(await internalAdapter.findVerificationValue(`reset-password:${token}`));
  found(link.expiresAt > new Date());
  return {
    title: "Choose a new password",
    form: await c.form("Set password", { newPassword }, async (values) => {
      found(await auth.api.resetPassword({ body: { ...values, token } }).catch(refused));
      await clearLimit(`sign-in:${found(await internalAdapter.findUserById(link.value)).email}`);
      return c.done("Your password has been changed. Sign in with it.", "/accounts/login/");
    }),
  };
});
export const action = loader;
