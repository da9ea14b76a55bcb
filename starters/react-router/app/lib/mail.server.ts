import { AsyncLocalStorage } from "node:async_hooks";
import { db } from "~/db/client.server";
import { outbox } from "~/db/schema/system";
import { env } from "./env.server";

export const requestOrigin = new AsyncLocalStorage<string>();

/** Production never trusts the Host header. In development, links lead to the host that is being used. */
export function absoluteUrl(path: string): string {
  return ((!env.production && requestOrigin.getStore()) || env.origin) + path;
}

/** Queues a message in the current transaction. The worker sends it. */
export async function queueMail(mail: { to: string; subject: string; text: string }): Promise<void> {
  await db.insert(outbox).values(mail);
}
