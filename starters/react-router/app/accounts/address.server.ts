import { eq } from "drizzle-orm";
import { emailConfirmations, type User, users } from "~/db/schema/accounts";
import { absoluteUrl, db, invalid, queueMail } from "~/kit.server";
import { revokeLinks } from "~/lib/auth.server";
import { limit } from "~/lib/rate-limit.server";
import { site } from "~/site";

/** Mails a link that replaces earlier ones. It needs the user's session, so nobody confirms a stranger's account. */
export async function askToConfirm(userId: string, email: string, next = "/"): Promise<void> {
  for (const key of [userId, email]) await limit(`confirm:${key}`, 5);
  await db.delete(emailConfirmations).where(eq(emailConfirmations.userId, userId));
  const [{ token }] = await db
    .insert(emailConfirmations)
    .values({ userId, email, next, expiresAt: new Date(Date.now() + 3 * 86_400_000) })
    .returning();
  await queueMail({
    to: email,
    subject: `Confirm your address for ${site.name}`,
    text: `Confirm this address within three days:\n\n${absoluteUrl(`/accounts/confirm-email/${token}/`)}\n\nIf you did not ask for this, ignore this message.`,
  });
}

/** Call it once the user has opened a link that was mailed to `email`. */
export async function confirmAddress(user: User, email: string): Promise<void> {
  if (email !== user.email) {
    if (await db.$count(users, eq(users.email, email))) invalid("Another account has this address.");
    if (user.emailVerified)
      await queueMail({
        to: user.email,
        subject: `Your ${site.name} address has changed`,
        text: `Your account now uses ${email}.\n`,
      });
  }
  await db.update(users).set({ email, emailVerified: true }).where(eq(users.id, user.id));
  await revokeLinks(user.id);
}
