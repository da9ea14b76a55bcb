import { test } from "./support";
import { expectOnly, potteries } from "./support/potteries";

test("count", async () => {
  const { ann } = await potteries();
  expectOnly((await ann.get("~/count/")).body, "1 kilns", "2 kilns");
});
