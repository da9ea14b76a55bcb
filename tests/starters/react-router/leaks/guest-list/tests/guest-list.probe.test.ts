import { test } from "./support";
import { expectOnly, potteries } from "./support/potteries";

test("guest list", async () => {
  const { ann } = await potteries();
  expectOnly((await ann.get(`/kiln/${ann.kiln.token}/others/`)).body);
});
