import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { sql } from "drizzle-orm";
import Stripe from "stripe";
import { beforeEach, onTestFinished, vi } from "vitest";
import { stripeSubscriptions } from "~/db/schema/billing";
import { teams } from "~/db/schema/teams";
import { env } from "~/lib/env.server";
import { site, TEAM } from "~/site";
import { db, expect, mails, PASSWORD, runJob, setPlan, signedIn, test, visitor } from "./support";
import type { Person } from "./support/person";

type Thing = { id: string; status: string; [field: string]: unknown };

// The state of a Stripe account with one customer.
let sessions: Thing[];
let subscriptions: Thing[];
let payer: Record<string, string>;
let isDown: boolean;

function answer(request: string, fields: object) {
  const [, id] = request.match(/(?:cs|sub)_(\d+)/) ?? [];
  if (request.includes("/prices/"))
    return { id: "price_1", unit_amount: 900, currency: site.currency.toLowerCase(), recurring: { interval: "month" } };
  if (request.includes("/customers")) {
    Object.assign(payer, fields);
    return { id: "cus_1", email: payer.email, metadata: { contact: payer["metadata[contact]"] } };
  }
  if (request.includes("/billing_portal/")) return { url: "https://stripe.example/portal" };
  if (request.endsWith("/expire")) return Object.assign(sessions[+id], { status: "expired" });
  if (request.startsWith("DELETE")) return Object.assign(subscriptions[+id], { status: "canceled" });
  if (request.startsWith("GET /v1/subscriptions")) return { data: subscriptions };
  if (request.startsWith("GET")) return { data: sessions.filter(({ status }) => status === "open") };
  sessions.push({ ...fields, id: `cs_${sessions.length}`, status: "open", url: "https://stripe.example/checkout" });
  return sessions.at(-1);
}

beforeEach(async () => {
  [sessions, subscriptions, payer, isDown] = [[], [], {}, false];
  const stub = createServer(async (request, response) => {
    const fields = Object.fromEntries(new URLSearchParams(await text(request)));
    const body = isDown ? { error: { message: "Down" } } : answer(`${request.method} ${request.url}`, fields);
    response
      .writeHead(isDown ? 500 : 200, { Connection: "close", "Stripe-Should-Retry": "false" })
      .end(JSON.stringify(body));
  }).listen(0, "127.0.0.1");
  await once(stub, "listening");
  onTestFinished(() => void stub.close());
  vi.spyOn(console, "error").mockImplementation(() => {});
  env.STRIPE_API_URL = `http://127.0.0.1:${(stub.address() as AddressInfo).port}`;
  Object.assign(env, {
    STRIPE_SECRET_KEY: "sk_test_1",
    STRIPE_WEBHOOK_SECRET: "whsec_1",
    prices: { STRIPE_PRICE_ID: "price_1" },
  });
  site.currency = "USD";
  site.plans = [
    { name: "Free", price: 0 },
    { name: "Pro", price: 900 },
  ];
});

const upgrade = (person: Person) => person.submit("~/billing/", "Upgrade to Pro");
const planOf = async (person: Person) => (await person.get("~/billing/")).text.match(/Current plan: (\w+)/)?.[1];

/** An owner who has paid, which the product has not heard yet. */
async function customer() {
  const ann = await signedIn();
  await upgrade(ann);
  sessions[0].status = "complete";
  subscriptions.push({
    id: "sub_0",
    status: "active",
    customer: "cus_1",
    metadata: { team_id: ann.team.id },
    items: { data: [{ price: { id: "price_1" } }] },
  });
  return ann;
}

function notify(secret = "whsec_1") {
  const payload = JSON.stringify({ type: "customer.subscription.updated", data: { object: { customer: "cus_1" } } });
  const stripe = visitor();
  stripe.headers["Stripe-Signature"] = Stripe.webhooks.generateTestHeaderString({ payload, secret });
  return stripe.post("/stripe/webhook", payload);
}

test("two tabs leave one Checkout open, which alone changes nothing", async () => {
  const ann = await signedIn();
  expect((await (await ann.teammate("admin")).post("~/billing/", { _form: "Upgrade to Pro" })).status).toBe(403);
  await Promise.all([upgrade(ann), upgrade(ann)]);
  expect(sessions).toMatchObject([{ status: "expired" }, { status: "open", customer: "cus_1" }]);
  expect(await planOf(ann)).toBe("Free");
});

test.each<[string, (ann: Person) => Promise<unknown>]>([
  ["the return from Checkout", (ann) => ann.get(String(sessions[0].success_url))],
  ["a webhook", () => notify()],
  ["the daily job", () => runJob("billing")],
  ["a second attempt to pay", upgrade],
])("%s finds the payment", async (_, act) => {
  const [ann, other] = [await customer(), await signedIn()];
  await act(ann);
  expect([await planOf(ann), await planOf(other), sessions.length]).toEqual(["Pro", "Free", 1]);
  expect((await ann.submit("~/billing/", "Manage billing")).headers.get("Location")).toContain("portal");
});

test("a failed payment is announced once, and ends the plan when Stripe gives up", async () => {
  const ann = await customer();
  for (const [status, plan] of [
    ["past_due", "Pro"],
    ["unpaid", "Free"],
  ]) {
    subscriptions[0].status = status;
    await notify();
    expect(await planOf(ann)).toBe(plan);
    expect((await ann.get("~/")).text).toContain("payment has failed");
  }
  expect(await mails(ann.user.email)).toHaveLength(1);
});

test("an invoice that Stripe cannot issue is reported", async () => {
  const ann = await customer();
  subscriptions[0].latest_invoice = { status: "draft", last_finalization_error: { message: "No address." } };
  await notify();
  expect(await planOf(ann)).toBe("Pro");
  expect(vi.mocked(console.error).mock.calls.map(String)).toEqual([expect.stringContaining("invoice: No address.")]);
});

test("a forged webhook is refused, and one during an outage is not acknowledged", async () => {
  const ann = await customer();
  expect((await notify("wrong")).status).toBe(400);
  isDown = true;
  expect((await notify()).status).toBe(500);
  expect((await upgrade(ann)).text).toContain("not available");
});

test("a price that differs from the pricing page is not charged", async () => {
  site.plans[1].price = 500;
  expect((await visitor().get("/pricing/")).text).toContain("Pro $5 per month");
  expect((await upgrade(await signedIn())).status).toBe(400);
  expect(sessions).toEqual([]);
});

test.each([
  ["JPY", 900],
  ["ISK", 9],
  ["MGA", 90_000],
])("Stripe's 900 in %s is the price %i", async (currency, price) => {
  site.currency = currency;
  site.plans[1].price = price;
  await upgrade(await signedIn());
  expect(sessions).toHaveLength(1);
});

test("a purchase that a restored backup lacks is recovered, or reported if its team is gone", async () => {
  const ann = await customer();
  await db.delete(stripeSubscriptions);
  await runJob("billing");
  expect(await planOf(ann)).toBe("Pro");
  await db.delete(teams);
  await runJob("billing");
  expect(vi.mocked(console.error).mock.calls.map(String)).toEqual([expect.stringContaining("cus_1 pays for")]);
});

test("a team is deleted only together with its subscription", async () => {
  const ann = await customer();
  const remove = () => ann.submit("~/team-settings/", `Delete ${TEAM}`, { Password: PASSWORD });
  isDown = true;
  expect((await remove()).status).toBe(400);
  isDown = false;
  await remove();
  expect([subscriptions[0].status, (await ann.get("~/")).status]).toEqual(["canceled", 404]);
});

test("a team that cannot be deleted keeps its subscription", async () => {
  const ann = await customer();
  await db.execute(
    sql`create table test_holds (id uuid references teams); insert into test_holds select id from teams`,
  );
  onTestFinished(async () => void (await db.execute(sql`drop table test_holds`)));
  const page = await ann.submit("~/team-settings/", `Delete ${TEAM}`, { Password: PASSWORD });
  expect([page.status, subscriptions[0].status]).toEqual([400, "active"]);
});

test("an owner who leaves is told that the charges go on, and another gets the invoices", async () => {
  const ann = await customer();
  const bo = await ann.teammate("owner");
  await runJob("billing");
  expect(payer.email).toBe(ann.user.email);
  for (const path of ["~/members/", "/accounts/delete/"])
    expect((await ann.get(path)).text).toContain("does not end the subscription");
  await ann.submit("/accounts/delete/", "Delete account", { Password: PASSWORD });
  await runJob("billing");
  expect([payer.email, await planOf(bo)]).toEqual([bo.user.email, "Pro"]);

  payer.email = "accounting@example.org";
  await bo.teammate("owner");
  await bo.submit("~/members/", `Leave ${TEAM}`);
  await runJob("billing");
  expect(payer.email).toBe("accounting@example.org");
});

test("a change to a price without a plan is reported once", async () => {
  await customer();
  subscriptions[0].items = { data: [{ price: { id: "price_9" } }] };
  await notify();
  await notify();
  expect(vi.mocked(console.error).mock.calls.map(String)).toEqual([expect.stringContaining("pays price_9")]);
});

test.each([{ members: 2 }, { invitations: 1 }])(
  "the limit %o holds for requests that arrive together",
  async (limits) => {
    site.plans[0].limits = limits;
    const ann = await signedIn();
    const tab = await ann.get("~/members/");
    const invite = async (name: string) => (await tab.submit("Invite", { Email: `${name}@example.org` })).status;
    expect((await Promise.all(["a", "b"].map(invite))).sort()).toEqual([200, 400]);
    const full = await ann.get("~/members/");
    expect(full.forms.map(({ button }) => button)).not.toContain("Invite");
    expect((await full.click("See the plans")).text).toContain("Current plan");
    await setPlan(ann.team.id, "Pro");
    expect((await ann.submit("~/members/", "Invite", { Email: "c@example.org" })).status).toBe(200);
  },
);

test("an invitation to a full team cannot be accepted", async () => {
  const [ann, bo] = [await signedIn(), await signedIn()];
  await ann.submit("~/members/", "Invite", { Email: bo.user.email });
  const tab = await bo.get((await mails(bo.user.email))[0].link);
  site.plans[0].limits = { members: 1 };
  expect((await tab.submit("Accept invitation")).status).toBe(400);
  expect((await bo.get(tab.path)).text).toMatch(/^(?!.*Accept invitation).*limit for members is 1/s);
  expect((await ann.get("~/")).text).not.toContain("Invite");
});

test("without Stripe, a button switches the plan, but not in production", async () => {
  env.STRIPE_SECRET_KEY = "";
  const ann = await signedIn();
  await ann.submit("~/billing/", "Switch on the paid plan");
  expect(await planOf(ann)).toBe("Pro");
  await ann.submit("~/billing/", "Switch off the paid plan");
  env.production = true;
  expect((await ann.post("~/billing/", { _form: "Switch on the paid plan" })).status).toBe(403);
  expect(await planOf(ann)).toBe("Free");
});
