import { kilns } from "~/db/schema/product";
import { db, teamRoute } from "~/kit.server";

export const loader = teamRoute("member", async () => new Response(`${await db.$count(kilns)} kilns`));
