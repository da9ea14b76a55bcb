import { test } from "./support";
import { expectOnly, potteries } from "./support/potteries";

test("file", async () => {
  const { ann, other } = await potteries();
  const pages = await Promise.all([ann, other].map(({ kiln }) => ann.get(`~/files/${kiln.id}/`)));
  expectOnly(pages.map(({ text }) => text).join());
});
