import { drizzleAdapter } from "better-auth/adapters/drizzle";
import { APIError } from "better-auth/api";
import { betterAuth } from "better-auth/minimal";
import { eq } from "drizzle-orm";
import { db } from "~/db/client.server";
import { accounts, emailConfirmations, sessions, type User, users, verifications } from "~/db/schema/accounts";
import { product } from "~/product";
import { env } from "./env.server";
import { f } from "./fields.server";
import { invalid } from "./form.server";
import type { RouteArgs } from "./http.server";
import { absoluteUrl, queueMail } from "./mail.server";
import { clearLimit, limit } from "./rate-limit.server";

// Only the server API is used. Better Auth's HTTP endpoints are not mounted, as they would bypass the sign-in limits.
export const auth = betterAuth({
  baseURL: env.origin,
  secret: env.SECRET_KEY,
  database: drizzleAdapter(db, {
    provider: "pg",
    schema: { user: users, session: sessions, account: accounts, verification: verifications },
  }),
  advanced: { database: { generateId: "uuid" } },
  logger: { level: "error" },
  telemetry: { enabled: false },
  session: { expiresIn: 30 * 86_400, disableSessionRefresh: true },
  verification: { storeIdentifier: "hashed" },
  emailAndPassword: {
    enabled: true,
    revokeSessionsOnPasswordReset: true,
    sendResetPassword: ({ user, token }) =>
      queueMail({
        to: user.email,
        subject: `Reset your ${product.name} password`,
        text: `Choose a new password within an hour:\n\n${absoluteUrl(`/accounts/password/reset/${token}/`)}\n\nIf you did not ask for this, ignore this message.`,
      }),
    async onPasswordReset({ user }) {
      // The link came by mail, so it also confirms the address.
      await db.update(users).set({ emailVerified: true }).where(eq(users.id, user.id));
      await revokeLinks(user.id);
    },
  },
});

export const newPassword = f
  .password("new-password")
  .help("At least 8 characters.")
  .check((value) => value.length >= 8, "Use at least 8 characters.");

/** Ends the mailed links that could change a user's password or address. */
export async function revokeLinks(userId: string): Promise<void> {
  await db.delete(verifications).where(eq(verifications.value, userId));
  await db.delete(emailConfirmations).where(eq(emailConfirmations.userId, userId));
}

/** Rejects the form unless this is the signed-in user's password. */
export async function checkPassword(
  { user, request }: { user: User; request: Request },
  password: string,
): Promise<void> {
  await limit(`sign-in:${user.email}`, 5);
  if (!(await auth.api.verifyPassword({ body: { password }, headers: request.headers }).catch(refused)))
    invalid("This is not your password.", "password");
  await clearLimit(`sign-in:${user.email}`);
}

/** For `.catch`: turns a refusal by Better Auth into null, and lets other failures through. */
export function refused(error: unknown): null {
  if (error instanceof APIError && error.statusCode < 500) return null;
  throw error;
}

const lookups = new WeakMap<object, Promise<User | null>>();

/** The signed-in user. The loaders of one request share the lookup. */
export function currentUser({ request, context }: RouteArgs): Promise<User | null> {
  return lookups.getOrInsertComputed(context, () =>
    auth.api.getSession({ headers: request.headers }).then(
      (session) =>
        session && {
          id: session.user.id,
          email: session.user.email,
          name: session.user.name,
          emailVerified: session.user.emailVerified,
        },
    ),
  );
}
