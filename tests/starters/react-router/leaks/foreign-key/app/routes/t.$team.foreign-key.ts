import { kilns } from "~/db/schema/product";
import { f, teamRoute } from "~/kit.server";

export const action = teamRoute("member", async (c) => {
  const [kiln] = await c.list(kilns);
  await c.form("Pair", { id: f.hidden() }, async ({ id }) => {
    await c.update(kilns, kiln.id, { twinId: id });
    return c.done("Paired.", "~/kilns/");
  });
});
