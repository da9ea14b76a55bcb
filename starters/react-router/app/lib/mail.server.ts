import { AsyncLocalStorage } from "node:async_hooks";
import { db } from "~/db/client.server";
import { outbox } from "~/db/schema/system";
import { env } from "./env.server";
import { invalid } from "./form.server";

export const mailContext = new AsyncLocalStorage<{ origin: string; onlyTo?: string }>();

/** Production never trusts the Host header. In development, links lead to the host that is being used. */
export function absoluteUrl(path: string): string {
  return ((!env.production && mailContext.getStore()?.origin) || env.origin) + path;
}

/** Queues a message in the current transaction. The worker sends it. */
export async function queueMail(mail: { to: string; subject: string; text: string }): Promise<void> {
  const { onlyTo = mail.to } = mailContext.getStore() ?? {};
  if (mail.to !== onlyTo) invalid("Confirm your own address first. We have sent you a link.");
  await db.insert(outbox).values(mail);
}
