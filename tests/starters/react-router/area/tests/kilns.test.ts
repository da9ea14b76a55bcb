// What the starter does for an area without being asked.
import { firings, kilns } from "~/db/schema/product";
import { site } from "~/site";
import { expect, signedIn, test } from "./support";

const kiln = { Name: "Raku", Price: "1", "Checked at": "2030-01-31T09:30", Manual: new File(["Hot"], "raku.pdf") };

test("invented numbers collide neither with each other nor with the product's", async () => {
  const [ann, other] = [await signedIn(), await signedIn()];
  await ann.make(kilns);
  await ann.submit("~/kilns/", "Add", kiln);
  expect([(await ann.make(kilns)).number, (await other.make(kilns)).number]).toEqual([3, 1]);
  expect([(await ann.make(firings)).batch, (await ann.make(firings)).batch]).toEqual([1, 2]);
});

test("a limit takes the form's place, and answers a tab that still has it", async () => {
  site.plans = [{ name: "Free", price: 0, limits: { kilns: 1 } }];
  const tab = await (await signedIn()).get("~/kilns/");
  const full = await tab.submit("Add", kiln);
  expect(full.forms.map(({ button }) => button)).not.toContain("Add");
  expect((await full.click("raku.pdf")).body).toBe("Hot");
  const refused = await tab.submit("Add", kiln);
  expect([refused.status, refused.text]).toEqual([400, expect.stringContaining("limit for kilns is 1")]);
});
