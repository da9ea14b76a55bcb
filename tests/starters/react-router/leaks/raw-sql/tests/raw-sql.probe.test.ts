import { test } from "./support";
import { expectOnly, potteries } from "./support/potteries";

test("raw sql", async () => {
  const { ann } = await potteries();
  expectOnly((await ann.get("~/raw-sql/")).body);
});
