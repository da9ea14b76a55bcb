import { firings, kilns } from "~/db/schema/product";
import { db, f, guestRoute } from "~/kit.server";

export { FormPage as default } from "~/ui";

export const loader = guestRoute(kilns, "token", async (c) => ({
  title: c.record.name,
  form: await c.form("Book a firing", { name: f.text() }, async (v) => {
    await db.insert(firings).values({ ...v, kilnId: c.record.id, batch: (await db.$count(firings)) + 1 });
    return c.done("Booked.");
  }),
}));
export const action = loader;
