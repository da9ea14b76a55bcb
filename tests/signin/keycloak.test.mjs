import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { after, test } from "node:test";
import { open, world } from "../console/browser.mjs";

const { browser, context, page } = await open();
after(() => browser.close());

async function atKeycloak() {
  await page.locator("#username").fill("ada");
  await page.locator("#password").fill(world.password);
  await page.locator("#password").press("Enter");
}

test("the console", async () => {
  await page.goto(`${world.url}/account`);
  await page.getByRole("button", { name: "Continue with keycloak" }).click();
  await atKeycloak();
  assert.match(await page.locator("p:has-text('You are'), .trouble").first().innerText(), /oidc:keycloak:ada@example.test\s+maintainer/);
});

test("ez login", async (running) => {
  await context.clearCookies();
  const login = spawn(world.ez, ["login", world.url]);
  running.after(() => login.kill());
  const ended = once(login, "exit");
  let said = "";
  for await (const line of createInterface(login.stderr)) {
    said += line;
    if (!line.startsWith("  http")) continue;
    await page.goto(line.trim());
    await atKeycloak();
    await page.locator("[name=accept]").click();
  }
  assert.equal((await ended)[0], 0, said);
});
