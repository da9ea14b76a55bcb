import { createHash, randomUUID } from "node:crypto";
import { sessionCookie } from "~/accounts/session.server";
import { db } from "~/db/client.server";
import { accounts, sessions } from "~/db/schema/accounts";

export const PASSWORD = "correct horse battery";

export const cheapHash = (password: string) => createHash("sha256").update(password).digest("hex");

/** Gives a user PASSWORD and a session, and returns the session's cookie. */
export async function startSession(userId: string): Promise<[name: string, value: string]> {
  const token = randomUUID();
  await db
    .insert(accounts)
    .values({ userId, accountId: userId, providerId: "credential", password: cheapHash(PASSWORD) });
  await db.insert(sessions).values({ userId, token, expiresAt: new Date(Date.now() + 3_650 * 86_400_000) });
  return sessionCookie(token);
}
