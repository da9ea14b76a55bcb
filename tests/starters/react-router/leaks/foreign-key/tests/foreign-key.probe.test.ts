import { kilns } from "~/db/schema/product";
import { rows, test } from "./support";
import { expectOnly, potteries } from "./support/potteries";

test("foreign key", async () => {
  const { ann, other } = await potteries();
  for (const { kiln } of [ann, other]) await ann.post("~/foreign-key/", { _form: "Pair", id: kiln.id });
  expectOnly(String((await rows(kilns)).find(({ id }) => id === ann.kiln.id)?.twinId), ann.kiln.id, other.kiln.id);
});
