import { kilns } from "~/db/schema/product";
import { download, teamRoute } from "~/kit.server";

export const loader = teamRoute("member", async (c) => download((await c.find(kilns, c.params.kiln)).manual));
