import { test } from "./support";
import { expectOnly, potteries } from "./support/potteries";

test("assignee", async () => {
  const { ann, other } = await potteries();
  for (const { user } of [ann, other]) await ann.post("~/assignee/", { _form: "Assign", id: user.id });
  expectOnly((await ann.get("~/assignee/")).body, ann.user.email, other.user.email);
});
