import { mails, runJob, test } from "./support";
import { expectOnly, potteries } from "./support/potteries";

test("plain job count", async () => {
  const { ann } = await potteries();
  await runJob("plain-job-count");
  expectOnly((await mails(ann.user.email))[0].text, "1 kilns", "2 kilns");
});
