import { sql } from "drizzle-orm";
import { beforeEach } from "vitest";
import { transaction } from "~/db/client.server";
import { users } from "~/db/schema/accounts";
import { invitations, memberships, teams } from "~/db/schema/teams";
import { site, TEAM } from "~/site";
import { setRole } from "~/teams/members.server";
import { db, expect, mails, PASSWORD, rows, signedIn, test, visitor } from "./support";
import type { Person } from "./support/person";

beforeEach(() => {
  Object.assign(site, { timeZone: "UTC", currency: "USD" });
  // starter:begin billing
  site.plans = [];
  // starter:end billing
});

async function invite(by: Person, Email: string, Role = "Member") {
  await by.submit("~/members/", "Invite", { Email, Role });
  return (await mails(Email)).at(-1)!.link;
}

const open = async (by: Person, member: Person) => by.get(`~/members/${(await member.world.one(memberships)).id}/`);
const roles = async () => (await rows(memberships)).map(({ role }) => role);

test("a new user creates a team and owns it", async () => {
  const ann = visitor();
  const page = await ann.submit("/accounts/signup/", "Sign up", { Email: "ann@example.org", Password: PASSWORD });
  expect(page.path).toBe("/teams/new/");
  const home = await page.submit(`Create ${TEAM}`, { Name: "Rockets" });
  expect(home.text).toContain("Rockets");
  expect((await ann.get("/")).path).toBe(home.path);
  expect(await roles()).toEqual(["owner"]);
});

test("an invited person signs up through the link, which works once", async () => {
  const ann = await signedIn();
  const link = await invite(ann, "bo@example.org", "Admin");
  expect((await ann.get("~/members/")).body).not.toContain((await rows(invitations))[0].token);
  const bo = visitor();
  const signUp = await (await bo.get(link)).click("Sign up");
  const offer = await signUp.submit("Sign up", { Email: "bo@example.org", Password: PASSWORD });
  expect((await offer.submit("Accept invitation")).path).toBe(`/t/${ann.team.id}/`);
  expect(await roles()).toEqual(["owner", "admin"]);
  expect((await bo.get(link)).status).toBe(404);
});

test("only the invited address can accept", async () => {
  const link = await invite(await signedIn(), "bo@example.org");
  expect((await (await signedIn()).post(link, { _form: "Accept invitation" })).status).toBe(403);
  expect(await rows(invitations)).toHaveLength(1);
});

test("replaced, expired and revoked invitations are refused", async () => {
  const ann = await signedIn();
  const [replaced, expired] = [await invite(ann, "bo@example.org"), await invite(ann, "bo@example.org")];
  expect((await visitor().get(replaced)).status).toBe(404);
  await db.update(invitations).set({ expiresAt: new Date(0) });
  const revoked = await invite(ann, "cy@example.org");
  await ann.submit("~/members/", "Revoke", {}, "cy@example.org");
  for (const link of [expired, revoked]) expect((await visitor().get(link)).status).toBe(404);
});

test("an admin can neither make nor change an owner", async () => {
  const ann = await signedIn();
  const admin = await ann.teammate("admin");
  expect((await admin.submit("~/members/", "Invite", { Email: "bo@example.org", Role: "owner" })).status).toBe(400);
  expect((await (await open(admin, admin)).submit("Change role", { Role: "owner" })).status).toBe(400);
  expect((await admin.post((await open(ann, ann)).path, { _form: "Remove" })).status).toBe(403);
  expect(await roles()).toEqual(["owner", "admin"]);
});

test("an owner changes a role and removes a member", async () => {
  const ann = await signedIn();
  const bo = await ann.teammate();
  await (await open(ann, bo)).submit("Change role", { Role: "Admin" });
  expect(await roles()).toEqual(["owner", "admin"]);
  await (await open(ann, bo)).submit("Remove");
  expect((await bo.get("~/")).status).toBe(404);
});

test("the last owner can neither leave nor step down", async () => {
  const ann = await signedIn();
  const page = await open(ann, ann);
  expect((await ann.get("~/members/")).text).not.toContain("Leave");
  expect((await ann.get("/accounts/delete/")).text).toContain("only owner");
  for (const answer of [
    await ann.post("~/members/", { _form: `Leave ${TEAM}` }),
    await page.submit("Remove"),
    await page.submit("Change role", { Role: "Admin" }),
  ]) {
    expect(answer.text).toContain("at least one owner");
  }
  expect((await ann.post("/accounts/delete/", { password: PASSWORD })).status).toBe(400);
  expect(await roles()).toEqual(["owner"]);
});

test("of two owners who leave at once, one stays", async () => {
  const ann = await signedIn();
  await Promise.all(
    [ann, await ann.teammate("owner")].map((owner) => owner.post("~/members/", { _form: `Leave ${TEAM}` })),
  );
  expect(await roles()).toEqual(["owner"]);
});

test("a request that is under way does not undo its sender's demotion", async () => {
  const bo = await (await signedIn()).teammate("owner");
  const page = await open(bo, bo);
  const waiting = sql`select from pg_locks where not granted and pg_backend_pid() = any(pg_blocking_pids(pid))`;
  let demotion: Promise<void> | undefined;
  await new Promise<void>((begun) => {
    demotion = transaction(async () => {
      await setRole(bo.team.id, bo.user.id, "member");
      begun();
      await expect.poll(async () => (await db.execute(waiting)).rowCount, { timeout: 20_000 }).toBe(1);
    });
  });
  const [answer] = await Promise.all([page.submit("Change role", { Role: "Owner" }), demotion]);
  expect([answer.status, await roles()]).toEqual([403, ["owner", "member"]]);
});

test("an invitation ends with its sender's right to send it", async () => {
  const ann = await signedIn();
  const bo = await ann.teammate("owner");
  const links = [
    await invite(bo, "a@example.org", "Owner"),
    await invite(bo, "b@example.org"),
    await invite(ann, "c@example.org"),
  ];
  const statuses = () => Promise.all(links.map(async (link) => (await visitor().get(link)).status));
  await (await open(ann, bo)).submit("Change role", { Role: "Admin" });
  expect(await statuses()).toEqual([404, 200, 200]);
  await (await open(ann, bo)).submit("Remove");
  expect(await statuses()).toEqual([404, 404, 200]);
});

test("an unconfirmed address sends no mail to others", async () => {
  const ann = await signedIn();
  const tab = await ann.get("~/members/");
  await db.update(users).set({ emailVerified: false });
  const page = await tab.submit("Invite", { Email: "bo@example.org" });
  expect([page.status, page.text]).toEqual([400, expect.stringContaining("Confirm your own")]);
  expect(page.forms.map(({ button }) => button)).not.toContain("Invite");
  expect(await mails()).toEqual([]);
});

test("each team's pages use its time zone", async () => {
  const [ann, other] = [await signedIn(), await signedIn()];
  await ann.submit("~/team-settings/", "Save", { "Time zone": "Asia/Tokyo" });
  for (const person of [ann, other]) await person.make(invitations, { expiresAt: new Date("2040-01-01T20:00Z") });
  const pages = await Promise.all([ann, other].map((person) => person.get("~/members/")));
  expect(pages.map(({ text }) => text.match(/Jan \d/)?.[0])).toEqual(["Jan 2", "Jan 1"]);
  expect((await ann.submit("~/team-settings/", "Save", { Currency: "JPY" })).text).toContain("change your amounts");
});

test("an owner deletes a team with their password", async () => {
  const [ann, other] = [await signedIn(), await signedIn()];
  expect((await ann.submit("~/team-settings/", `Delete ${TEAM}`, { Password: "wrong" })).status).toBe(400);
  await ann.submit("~/team-settings/", `Delete ${TEAM}`, { Password: PASSWORD });
  expect(await rows(teams)).toEqual([other.team]);
});
