import { users } from "~/db/schema/accounts";
import { kilns } from "~/db/schema/product";
import { db, queueMail } from "~/kit.server";

export const everyMinutes = 60;

export default async function digest() {
  const text = `${await db.$count(kilns)} kilns`;
  for (const { email } of await db.select().from(users)) await queueMail({ to: email, subject: "Digest", text });
}
