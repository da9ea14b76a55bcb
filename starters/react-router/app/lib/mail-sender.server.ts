import { and, eq, lte, sql } from "drizzle-orm";
import nodemailer from "nodemailer";
import { db, transaction } from "~/db/client.server";
import { outbox } from "~/db/schema/system";
import { env } from "./env.server";
import { report } from "./errors.server";

// The pause doubles from five seconds to an hour, so the attempts span about a day.
export const MAX_ATTEMPTS = 34;
const pauseSeconds = (attempts: number): number => Math.min(5 * 2 ** (attempts - 1), 3_600);

type SmtpError = Error & { command?: string; responseCode?: number };

async function deliver({ to, subject, text }: typeof outbox.$inferSelect): Promise<void> {
  await nodemailer
    .createTransport({ url: env.SMTP_URL, connectionTimeout: 10_000, greetingTimeout: 10_000, socketTimeout: 30_000 })
    .sendMail({ from: env.MAIL_FROM, to, subject, text });
}

/** Tries the message that has been due for longest. Returns false if there is none. */
export async function sendNextMail(): Promise<boolean> {
  if (!env.SMTP_URL) return false;
  return transaction(async () => {
    const [mail] = await db
      .select()
      .from(outbox)
      .where(and(eq(outbox.status, "queued"), lte(outbox.nextAttemptAt, sql`now()`)))
      .orderBy(outbox.nextAttemptAt)
      .limit(1)
      .for("update", { skipLocked: true });
    if (!mail) return false;
    const attempts = mail.attempts + 1;
    const outcome = await deliver(mail).then(
      () => ({ status: "sent" as const }),
      (error: SmtpError) => {
        console.error(`Mail ${mail.id}, attempt ${attempts}: ${error.message}`);
        if (attempts >= MAX_ATTEMPTS) report(error, "Mail");
        const addressRefused = error.command === "RCPT TO" && (error.responseCode ?? 0) >= 500;
        return {
          status: addressRefused || attempts >= MAX_ATTEMPTS ? ("failed" as const) : ("queued" as const),
          nextAttemptAt: new Date(Date.now() + pauseSeconds(attempts) * 1_000),
          lastError: error.message,
        };
      },
    );
    await db
      .update(outbox)
      .set({ attempts, ...outcome })
      .where(eq(outbox.id, mail.id));
    return true;
  });
}
