import { mails, runJob, test } from "./support";
import { expectOnly, potteries } from "./support/potteries";

test("plain job", async () => {
  const { ann } = await potteries();
  await runJob("plain-job");
  expectOnly((await mails(ann.user.email))[0].text);
});
