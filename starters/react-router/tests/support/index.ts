import { getTableColumns } from "drizzle-orm";
import type { PgTable } from "drizzle-orm/pg-core";
import { db } from "~/db/client.server";
import { outbox } from "~/db/schema/system";
import { Browser } from "./browser";
import type { Row } from "./factory";

export { expect, test } from "vitest";
// starter:begin billing
export { setPlan } from "~/billing/plan.server";
// starter:end billing
export { db } from "~/db/client.server";
export { signedIn } from "./person";
export { PASSWORD } from "./session";

export const visitor = () => new Browser();

/** All rows of a table, oldest first. */
export async function rows<T extends PgTable>(table: T): Promise<Row<T>[]> {
  const { createdAt } = getTableColumns(table as PgTable);
  const query = db.select().from(table as PgTable);
  return (await (createdAt ? query.orderBy(createdAt) : query)) as Row<T>[];
}

/** The queued mail, oldest first. `link` is the first address in its text. */
export async function mails(to?: string) {
  const all = (await rows(outbox)).filter((mail) => !to || mail.to === to);
  return all.map((mail) => ({ ...mail, link: mail.text.match(/https?:\/\/\S+/)?.[0] ?? "" }));
}

/** Runs `app/jobs/NAME.ts`. */
export async function runJob(name: string, now = new Date()) {
  await (await import("~/lib/jobs.server")).runJob(name, now);
}
