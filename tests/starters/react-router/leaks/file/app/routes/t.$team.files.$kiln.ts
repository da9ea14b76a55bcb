import { eq } from "drizzle-orm";
import { kilns } from "~/db/schema/product";
import { db, download, found, teamRoute } from "~/kit.server";

export const loader = teamRoute("member", async (c) => {
  const [kiln] = await db.select().from(kilns).where(eq(kilns.id, c.params.kiln));
  return download(found(kiln).manual);
});
