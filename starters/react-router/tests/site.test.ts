import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import pg from "pg";
import { onTestFinished, vi } from "vitest";
import { env, readEnv } from "~/lib/env.server";
import { queueMail } from "~/lib/mail.server";
import { product } from "~/product";
import { expect, mails, signedIn, test, visitor } from "./support";
import { seed } from "./support/samples";

const breakDatabase = () =>
  vi.spyOn(pg.Pool.prototype, "query").mockRejectedValue(new Error("database is down") as never);

test("the landing page presents the product", async () => {
  expect((await visitor().get("/")).text).toContain(product.headline);
});

test("/health reports the database", async () => {
  expect((await visitor().get("/health")).status).toBe(200);
  breakDatabase();
  expect((await visitor().get("/health")).status).toBe(503);
});

test("error pages explain the error, and reveal no details", async () => {
  const ann = await signedIn();
  expect(await ann.get("/no/such/page/here/")).toMatchObject({
    status: 404,
    text: expect.stringContaining("Page not found"),
  });
  const refused = await ann.post("/accounts/password/change/", { _form: "Other" });
  expect(refused).toMatchObject({ status: 403, text: expect.stringContaining("Not allowed") });
  vi.spyOn(console, "error").mockImplementation(() => {});
  breakDatabase();
  const page = await ann.get("/dev/mail");
  expect(page).toMatchObject({ status: 500, text: expect.stringContaining("Something went wrong") });
  expect(page.body).not.toMatch(/database is down|Failed query/);
});

test.each([
  ["Origin", "http://other.localhost"],
  ["Origin", "null"],
  ["Sec-Fetch-Site", "same-site"],
])("a post with %s: %s is refused", async (name, value) => {
  const ann = await signedIn();
  ann.headers[name] = value;
  expect((await ann.post("/accounts/password/reset/", { email: ann.user.email })).status).toBe(403);
  expect(await mails()).toEqual([]);
});

test("a flash message is shown once", async () => {
  const ann = await signedIn();
  expect((await ann.submit("/accounts/logout/", "Sign out")).text).toContain("You are signed out");
  expect((await ann.get("/")).text).not.toContain("You are signed out");
});

test("/dev/mail lists queued mail, but not in production", async () => {
  await queueMail({ to: "ann@example.org", subject: "Hello", text: "Open http://app.localhost/health" });
  expect((await (await visitor().get("/dev/mail")).click("http://app.localhost/health")).text).toBe("ok");
  env.production = true;
  expect((await visitor().get("/dev/mail")).status).toBe(404);
});

test("production names a missing or weak secret", () => {
  const settings = { NODE_ENV: "production", DATABASE_URL: "postgres://db/app", DOMAIN: "example.org" };
  expect(() => readEnv(settings)).toThrow("Set SECRET_KEY");
  expect(() => readEnv({ ...settings, SECRET_KEY: "short" })).toThrow("SECRET_KEY");
  expect(readEnv({ ...settings, SECRET_KEY: "x".repeat(32) }).origin).toBe("https://example.org");
});

test("the sample account opens with one button, but not in production", async () => {
  expect((await visitor().get("/")).text).not.toContain("sample data");
  await seed();
  await seed();
  const home = await visitor().submit("/", "Try it with sample data");
  expect(home).toMatchObject({ status: 200, body: expect.stringContaining("sample@example.com") });
  env.production = true;
  expect((await visitor().get("/")).text).not.toContain("sample data");
  expect((await visitor().post("/dev/sign-in")).status).toBe(404);
});

test("an error is reported without the values of its query", async () => {
  const sentry = createServer().listen(0, "127.0.0.1");
  await once(sentry, "listening");
  onTestFinished(() => void sentry.close());
  env.SENTRY_DSN = `http://key@127.0.0.1:${(sentry.address() as AddressInfo).port}/1`;
  const arrival = once(sentry, "request");
  vi.spyOn(console, "error").mockImplementation(() => {});
  breakDatabase();
  await visitor().post("/accounts/password/reset/", { email: "ann@example.org" });
  const [request, response] = await arrival;
  const report = await text(request);
  response.writeHead(200, { Connection: "close" }).end();
  expect(report).toContain("database is down");
  expect(report).not.toMatch(/reset-from|ann@/);
});
