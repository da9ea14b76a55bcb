import { kilns } from "~/db/schema/product";
import { db, guestRoute } from "~/kit.server";

export const loader = guestRoute(kilns, "token", async () =>
  Response.json(await db.select({ name: kilns.name }).from(kilns)),
);
