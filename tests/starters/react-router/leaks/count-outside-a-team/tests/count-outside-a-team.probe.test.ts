import { test } from "./support";
import { expectOnly, potteries } from "./support/potteries";

test("count outside a team", async () => {
  const { ann } = await potteries();
  expectOnly((await ann.get("/usage/")).body, "1 kilns", "2 kilns");
});
