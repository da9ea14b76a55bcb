import { test } from "./support";
import { expectOnly, potteries } from "./support/potteries";

test("search outside a team", async () => {
  const { ann } = await potteries();
  expectOnly((await ann.get("/search/?q=kiln")).text);
});
