// All rules of axe, over the runs of test_team.py.
import { opened, testAccess } from "./axe.mjs";
import { world } from "./browser.mjs";
import { page } from "./person.mjs";

const { runs } = world;
testAccess([
  ...["/pulls", "/triggers", `/runs/${runs.closed}`, `/runs/${runs.open}/tasks/change`].map((path) => opened(path)),
  opened("/", () => page.getByLabel("What should be done").click().then(() => page.getByLabel("Run as").waitFor())),
]);
