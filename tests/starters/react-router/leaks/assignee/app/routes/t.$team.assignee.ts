import { eq } from "drizzle-orm";
import { users } from "~/db/define";
import { kilns } from "~/db/schema/product";
import { db, f, teamRoute } from "~/kit.server";

export const loader = teamRoute("member", async (c) => {
  await c.form("Assign", { id: f.hidden() }, async ({ id }) => {
    await db.update(kilns).set({ keeperId: id });
    return c.done("Assigned.");
  });
  return Response.json(await db.select({ email: users.email }).from(kilns).innerJoin(users, eq(users.id, kilns.keeperId)));
});
export const action = loader;
