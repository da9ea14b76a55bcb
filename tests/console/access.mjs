// All rules of axe, in both themes and at the width of a phone, over the runs of world.py as they were made.
import { opened, testAccess } from "./axe.mjs";
import { world } from "./browser.mjs";
import { dialog, page, press, see } from "./person.mjs";

const { runs } = world;
const PLACES = [
  ...["/", "/waiting", "/runs?label=team%3Dstorage", "/start", "/start/ship", "/plan", "/agents", "/queues", "/schedules", "/costs", "/health", "/security", "/security/keys",
    "/security/secrets", "/account", `/runs/${runs.broken}/tasks/check`, `/runs/${runs.clash}/tasks/capitals`, `/runs/${runs.loud}/tasks/print`,
    ...["", "/tasks/api?tab=changes", "/changes", "/about", "/files"].map((view) => `/runs/${runs.done}${view}`)].map((path) => opened(path)),
  opened(`/runs/${runs.talk}/tasks/look?tab=conversation`, async () => {
    await see("I read the module first.");
    await page.locator(".call.bad summary").click();
  }),
  opened(`/runs/${runs.clash}/tasks/capitals`, () => press("Take over").then(() => dialog.waitFor())),
  opened("/", () => page.keyboard.press("Control+k").then(() => page.getByRole("option").first().waitFor())),
];

testAccess(PLACES);
