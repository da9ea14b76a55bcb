import { sql } from "drizzle-orm";
import { db, teamRoute } from "~/kit.server";

export const loader = teamRoute("member", async () =>
  Response.json((await db.execute(sql`select name from kilns`)).rows),
);
