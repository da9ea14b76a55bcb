import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import Stripe from "stripe";
import { beforeEach, onTestFinished, vi } from "vitest";
import { env } from "~/lib/env.server";
import { expect, signedIn, test, visitor } from "./support";
import type { Person } from "./support/person";

let calls: Record<string, string>[];
let stubStatus: number;

beforeEach(async () => {
  [calls, stubStatus] = [[], 200];
  const stub = createServer(async (request, response) => {
    calls.push({ path: request.url!, ...Object.fromEntries(new URLSearchParams(await text(request))) });
    const body = stubStatus === 200 ? { url: "https://stripe.example/session" } : { error: { message: "Refused" } };
    response.writeHead(stubStatus, { Connection: "close" }).end(JSON.stringify(body));
  }).listen(0, "127.0.0.1");
  await once(stub, "listening");
  onTestFinished(() => void stub.close());
  env.STRIPE_API_URL = `http://127.0.0.1:${(stub.address() as AddressInfo).port}`;
  Object.assign(env, { STRIPE_SECRET_KEY: "sk_test_1", STRIPE_PRICE_ID: "price_1", STRIPE_WEBHOOK_SECRET: "whsec_1" });
});

function notify({ team }: Person, created: number, status: string, { id = "sub_1", secret = "whsec_1" } = {}) {
  const object = { id, status, customer: "cus_1", metadata: { team_id: team.id } };
  const payload = JSON.stringify({
    id: `evt_${id}_${created}_${status}`,
    type: "customer.subscription.updated",
    created,
    data: { object },
  });
  const stripe = visitor();
  stripe.headers["Stripe-Signature"] = Stripe.webhooks.generateTestHeaderString({ payload, secret });
  return stripe.post("/stripe/webhook", payload);
}

const isPaid = async (person: Person) => (await person.get("~/billing/")).text.includes("Paid plan");

test("an owner is sent to Checkout, which alone changes nothing", async () => {
  const ann = await signedIn();
  expect((await (await ann.teammate("admin")).post("~/billing/", { _form: "Upgrade" })).status).toBe(403);
  expect((await ann.submit("~/billing/", "Upgrade")).headers.get("Location")).toBe("https://stripe.example/session");
  expect(calls).toMatchObject([
    {
      path: "/v1/checkout/sessions",
      "line_items[0][price]": "price_1",
      "subscription_data[metadata][team_id]": ann.team.id,
    },
  ]);
  expect(await isPaid(ann)).toBe(false);
});

test("a signed event starts the plan of its team alone, and opens the portal", async () => {
  const [ann, other] = [await signedIn(), await signedIn()];
  expect((await notify(ann, 1, "active", { secret: "wrong" })).status).toBe(400);
  expect(await isPaid(ann)).toBe(false);
  await notify(ann, 1, "active");
  expect([await isPaid(ann), await isPaid(other)]).toEqual([true, false]);
  await ann.submit("~/billing/", "Manage billing");
  expect(calls).toMatchObject([{ path: "/v1/billing_portal/sessions", customer: "cus_1" }]);
});

test.each([
  [
    "a late event",
    true,
    [
      [2, "active"],
      [1, "unpaid"],
    ],
  ],
  [
    "a repeated event",
    false,
    [
      [1, "active"],
      [1, "unpaid"],
      [1, "active"],
    ],
  ],
  [
    "a late start within one second",
    true,
    [
      [1, "active"],
      [1, "incomplete"],
    ],
  ],
  [
    "an event after the end",
    false,
    [
      [1, "active"],
      [2, "canceled"],
      [2, "active"],
    ],
  ],
] as const)("%s changes nothing", async (_, paid, events) => {
  const ann = await signedIn();
  for (const [created, status] of events) expect((await notify(ann, created, status)).status).toBe(200);
  expect(await isPaid(ann)).toBe(paid);
});

test("the end of an old subscription leaves a new one in force", async () => {
  const ann = await signedIn();
  await notify(ann, 1, "active", { id: "sub_2" });
  await notify(ann, 2, "canceled");
  expect(await isPaid(ann)).toBe(true);
});

test("a failure at Stripe is explained", async () => {
  vi.spyOn(console, "error").mockImplementation(() => {});
  stubStatus = 400;
  expect((await (await signedIn()).submit("~/billing/", "Upgrade")).text).toContain("not available");
});

test("without Stripe, a button switches the plan, but not in production", async () => {
  env.STRIPE_SECRET_KEY = "";
  const ann = await signedIn();
  await ann.submit("~/billing/", "Switch on the paid plan");
  expect(await isPaid(ann)).toBe(true);
  await ann.submit("~/billing/", "Switch off the paid plan");
  env.production = true;
  expect((await ann.post("~/billing/", { _form: "Switch on the paid plan" })).status).toBe(403);
  expect(await isPaid(ann)).toBe(false);
});
