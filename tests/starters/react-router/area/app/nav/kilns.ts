import { kilns } from "~/db/schema/product";
import type { TeamContext } from "~/kit.server";

export default {
  label: "Kilns",
  to: "~/kilns/",
  order: 10,
  async summary(c: TeamContext) {
    const all = await c.list(kilns);
    return {
      value: all.length,
      note: "ready to fire",
      items: all.map(({ name }) => ({ label: name, to: "~/kilns/" })),
    };
  },
};
