import { test } from "./support";
import { expectOnly, potteries } from "./support/potteries";

test("choices", async () => {
  const { ann } = await potteries();
  expectOnly((await ann.get("~/choices/")).text);
});
