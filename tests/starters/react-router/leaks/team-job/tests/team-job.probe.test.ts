import { mails, runJob, test } from "./support";
import { expectOnly, potteries } from "./support/potteries";

test("team job", async () => {
  const { ann } = await potteries();
  await runJob("team-job");
  expectOnly((await mails(ann.user.email))[0].text);
});
