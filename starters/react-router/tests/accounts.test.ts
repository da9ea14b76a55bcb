import { emailConfirmations, users, verifications } from "~/db/schema/accounts";
import { rateLimits } from "~/db/schema/system";
import { env } from "~/lib/env.server";
import { db, expect, mails, PASSWORD, rows, signedIn, test, visitor } from "./support";
import type { Browser } from "./support/browser";

const CHANGE = "/accounts/password/change/";
const signIn = (browser: Browser, Email: string, Password = PASSWORD) =>
  browser.submit("/accounts/login/", "Sign in", { Email, Password });
const isSignedIn = async (browser: Browser) => (await browser.get(CHANGE)).path === CHANGE;
const askForReset = (Email: string) => visitor().submit("/accounts/password/reset/", "Send reset link", { Email });

function from(address: string) {
  const browser = visitor();
  browser.headers["X-Forwarded-For"] = address;
  return browser;
}

test("a visitor signs up, signs out and signs in again", async () => {
  const ann = visitor();
  const home = await ann.submit("/accounts/signup/", "Sign up", { Email: "Ann@example.org", Password: PASSWORD });
  expect(await isSignedIn(ann)).toBe(true);
  const copy = visitor();
  copy.cookies = new Map(ann.cookies);
  await home.submit("Sign out");
  expect([await isSignedIn(ann), await isSignedIn(copy)]).toEqual([false, false]);
  await signIn(ann, "ann@EXAMPLE.org");
  expect(await isSignedIn(ann)).toBe(true);
});

test("sign-up refuses a short password and a known address, and repeats no password", async () => {
  const { user } = await signedIn();
  const short = await visitor().submit("/accounts/signup/", "Sign up", {
    Email: "bo@example.org",
    Password: "tiny-pw",
  });
  expect(short.text).toContain("Use at least 8 characters");
  expect(short.body).not.toContain("tiny-pw");
  expect((await short.submit("Sign up", { Email: user.email, Password: PASSWORD })).text).toContain("already exists");
  expect(await rows(users)).toHaveLength(1);
});

test("sign-in leads back to the page that asked for it, but never to another site", async () => {
  const values = { Email: (await signedIn()).user.email, Password: PASSWORD };
  expect((await visitor().submit(CHANGE, "Sign in", values)).path).toBe(CHANGE);
  for (const next of ["//example.org", "/\\example.org", "https://example.org", "/\t/example.org"]) {
    const body = new URLSearchParams({ email: values.Email, password: PASSWORD });
    const page = await visitor().send(`/accounts/login/?${new URLSearchParams({ next })}`, body);
    expect(page.headers.get("Location")).toBe("/");
  }
});

test("changing the password needs the current one, and ends other sessions", async () => {
  const [ann, phone] = [await signedIn(), visitor()];
  await signIn(phone, ann.user.email);
  const change = (current: string) =>
    ann.submit(CHANGE, "Change password", { "Current password": current, "New password": "a new password" });
  expect((await change("wrong")).text).toContain("not your current password");
  expect((await change(PASSWORD)).text).toContain("has been changed");
  expect([await isSignedIn(ann), await isSignedIn(phone)]).toEqual([true, false]);
  expect((await signIn(phone, ann.user.email)).status).toBe(400);
});

test("a reset sets the password, ends old sessions and uses up all links", async () => {
  const ann = await signedIn();
  await askForReset(ann.user.email);
  await askForReset(ann.user.email);
  const links = (await mails(ann.user.email)).map((mail) => mail.link);
  const browser = visitor();
  const form = await browser.get(links[1]);
  await form.submit("Set password", { "New password": "a new password" });
  expect(await isSignedIn(ann)).toBe(false);
  expect((await form.submit("Set password", { "New password": "yet another one" })).status).toBe(404);
  expect((await browser.get(links[0])).status).toBe(404);
  await signIn(browser, ann.user.email, "a new password");
  expect(await isSignedIn(browser)).toBe(true);
});

test("a reset link expires", async () => {
  await askForReset((await signedIn()).user.email);
  await db.update(verifications).set({ expiresAt: new Date(0) });
  expect((await visitor().get((await mails())[0].link)).status).toBe(404);
});

test("an unknown address gets the same answer to a reset, and no mail", async () => {
  const known = await askForReset((await signedIn()).user.email);
  expect((await askForReset("nobody@example.org")).text).toBe(known.text);
  expect(await mails()).toHaveLength(1);
});

test("five wrong passwords lock an account for a while, also when they arrive together", async () => {
  const { email } = (await signedIn()).user;
  const guesses = await Promise.all(Array.from({ length: 12 }, (_, i) => signIn(from(`192.0.2.${i}`), email, "wrong")));
  expect(guesses.filter((page) => page.status === 400)).toHaveLength(5);
  expect((await signIn(visitor(), email)).status).toBe(429);
  await db.update(rateLimits).set({ expiresAt: new Date(0) });
  expect((await signIn(visitor(), email)).status).toBe(200);
});

test("twenty wrong passwords lock the address that the proxy reports, and no other", async () => {
  const { email } = (await signedIn()).user;
  for (let i = 0; i < 20; i++) {
    await from(`198.51.100.${i}, 192.0.2.1`).post("/accounts/login/", { email: `${i}@example.org`, password: "wrong" });
  }
  expect((await signIn(from("192.0.2.1"), email)).status).toBe(429);
  expect((await signIn(from("192.0.2.2"), email)).status).toBe(200);
});

test("in production, an account works only after its own user has confirmed the address", async () => {
  Object.assign(env, { production: true, OPERATOR_EMAILS: "bo@example.org, Ann@example.org" });
  const ann = visitor();
  const page = await ann.submit("/accounts/signup/", "Sign up", { Email: "ann@example.org", Password: PASSWORD });
  expect([page.path, (await ann.get("/operator/")).path]).toEqual(Array(2).fill("/accounts/confirm-email/"));
  await page.submit("Send a new link");
  const [replaced, { link }] = await mails("ann@example.org");
  expect((await ann.get(replaced.link)).status).toBe(404);
  const other = await signedIn();
  expect((await other.post(link)).status).toBe(404);
  await ann.submit(link, "Confirm");
  expect((await ann.get(link)).status).toBe(404);
  expect((await ann.submit("/operator/", "Search", { q: other.user.email })).rows).toEqual([
    expect.stringContaining(other.user.email),
  ]);
});

test("a new address needs the password and a confirmation, and the old one is told", async () => {
  const [ann, bo] = [await signedIn(), await signedIn()];
  const ask = (email: string, Password = PASSWORD) =>
    ann.submit("/accounts/email/", "Change email", { email, Password });
  const confirm = async (email: string) => ann.submit((await mails(email))[0].link, "Confirm");
  expect((await ask("new@example.org", "wrong")).status).toBe(400);
  await ask(bo.user.email);
  expect((await confirm(bo.user.email)).text).toContain("Another account");
  await ask("new@example.org");
  expect((await signIn(visitor(), "new@example.org")).status).toBe(400);
  await confirm("new@example.org");
  expect((await signIn(visitor(), "new@example.org")).status).toBe(200);
  expect((await mails(ann.user.email))[0].text).toContain("new@example.org");
});

test("an account is deleted with its password", async () => {
  const ann = visitor();
  await ann.submit("/accounts/signup/", "Sign up", { Email: "ann@example.org", Password: PASSWORD });
  expect((await ann.submit("/accounts/delete/", "Delete account", { Password: "wrong" })).status).toBe(400);
  await ann.submit("/accounts/delete/", "Delete account", { Password: PASSWORD });
  expect(await isSignedIn(ann)).toBe(false);
  expect(JSON.stringify(await rows(users))).not.toContain("ann");
});

test("a new link goes to the corrected address, and still leads to the wanted page", async () => {
  const ann = visitor();
  await ann.submit("/accounts/signup/?next=/terms/", "Sign up", { Email: "typo@example.org", Password: PASSWORD });
  const again = () => ann.submit("/accounts/confirm-email/", "Send a new link");
  await again();
  expect(await rows(emailConfirmations)).toMatchObject([{ next: "/terms/" }]);
  await ann.submit("/accounts/email/", "Change email", { email: "ann@example.org", Password: PASSWORD });
  expect((await again()).text).toContain("a link to ann@example.org");
  await ann.submit((await mails("ann@example.org"))[1].link, "Confirm");
  expect(await rows(users)).toMatchObject([{ email: "ann@example.org", emailVerified: true }]);
});

test("a reset confirms the address", async () => {
  await visitor().submit("/accounts/signup/", "Sign up", { Email: "ann@example.org", Password: PASSWORD });
  await askForReset("ann@example.org");
  await visitor().submit((await mails())[1].link, "Set password", { "New password": "a new password" });
  expect(await rows(users)).toMatchObject([{ emailVerified: true }]);
});
