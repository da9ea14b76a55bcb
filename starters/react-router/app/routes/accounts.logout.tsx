import { publicRoute } from "~/kit.server";
import { auth } from "~/lib/auth.server";

export { FormPage as default } from "~/ui";

export const loader = publicRoute(async (c) => ({
  title: "Sign out",
  form: await c.form("Sign out", {}, async () => {
    const { headers } = await auth.api.signOut({ headers: c.request.headers, returnHeaders: true });
    return c.done("You are signed out.", "/", headers);
  }),
}));
export const action = loader;
