import { eq } from "drizzle-orm";
import { db } from "~/db/client.server";
import { users } from "~/db/schema/accounts";
import { env } from "~/lib/env.server";

export const SAMPLE_EMAIL = "sample@example.com";

/** The account that `npm run db:seed` makes. Production has none. */
export async function sampleUser() {
  return env.production ? undefined : (await db.select().from(users).where(eq(users.email, SAMPLE_EMAIL))).at(0);
}
