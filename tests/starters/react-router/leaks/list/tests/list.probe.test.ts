import { test } from "./support";
import { expectOnly, potteries } from "./support/potteries";

test("list", async () => {
  const { ann } = await potteries();
  expectOnly((await ann.get("~/list/")).body);
});
