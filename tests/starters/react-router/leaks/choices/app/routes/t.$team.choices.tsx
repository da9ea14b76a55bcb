import { kilns } from "~/db/schema/product";
import { db, f, teamRoute } from "~/kit.server";

export { FormPage as default } from "~/ui";

export const loader = teamRoute("member", async (c) => {
  const options = await db.select({ value: kilns.id, label: kilns.name }).from(kilns);
  return { title: "Fire", form: await c.form("Fire", { kilnId: f.select(options) }, () => c.done("Fired.")) };
});
export const action = loader;
