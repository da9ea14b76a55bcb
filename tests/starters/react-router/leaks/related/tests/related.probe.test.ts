import { test } from "./support";
import { expectOnly, potteries } from "./support/potteries";

test("related", async () => {
  const { ann } = await potteries();
  expectOnly((await ann.get("~/related/")).body);
});
