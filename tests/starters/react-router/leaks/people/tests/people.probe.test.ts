import { test } from "./support";
import { expectOnly, potteries } from "./support/potteries";

test("people", async () => {
  const { ann, other } = await potteries();
  expectOnly((await ann.get("~/people/")).body, ann.user.email, other.user.email);
});
