import { makeSignature } from "better-auth/crypto";
import { auth } from "~/lib/auth.server";

/** The cookie that signs a browser in to a session, for tests and the sample account. */
export async function sessionCookie(token: string): Promise<[name: string, value: string]> {
  const { secret, authCookies } = await auth.$context;
  return [authCookies.sessionToken.name, encodeURIComponent(`${token}.${await makeSignature(token, secret)}`)];
}
