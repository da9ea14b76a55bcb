import { kilns } from "~/db/schema/product";
import { db, userRoute } from "~/kit.server";

export const loader = userRoute(async () => new Response(`${await db.$count(kilns)} kilns`));
