import { users } from "~/db/schema/accounts";
import { db, teamRoute } from "~/kit.server";

export const loader = teamRoute("member", async () => Response.json(await db.select().from(users)));
