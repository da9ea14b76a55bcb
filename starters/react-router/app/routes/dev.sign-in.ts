import { sampleUser } from "~/accounts/sample.server";
import { sessionCookie } from "~/accounts/session.server";
import { found, publicRoute } from "~/kit.server";
import { auth } from "~/lib/auth.server";

export const action = publicRoute(async (c) => {
  const { id } = found(await sampleUser());
  const { token } = await (await auth.$context).internalAdapter.createSession(id);
  const cookie = `${(await sessionCookie(token)).join("=")}; Path=/; HttpOnly; SameSite=Lax`;
  return c.done("", "/", new Headers({ "Set-Cookie": cookie }));
});
