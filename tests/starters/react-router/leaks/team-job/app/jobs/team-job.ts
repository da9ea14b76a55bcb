import { kilns } from "~/db/schema/product";
import { db, queueMail, type TeamScope } from "~/kit.server";

export const everyMinutes = 60;

export async function perTeam(c: TeamScope) {
  const text = (await db.select().from(kilns)).map(({ name }) => name).join();
  for (const { email } of await c.members()) await queueMail({ to: email, subject: "Digest", text });
}
