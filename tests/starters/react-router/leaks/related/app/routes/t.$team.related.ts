import { firings } from "~/db/schema/product";
import { db, teamRoute } from "~/kit.server";

export const loader = teamRoute("member", async () => Response.json(await db.select().from(firings)));
