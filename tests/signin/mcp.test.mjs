// Both generations of the official SDK sign in at /mcp, and a person consents in Chromium. EZ_SHOTS names a folder for pictures.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { createRequire } from "node:module";
import { after, test } from "node:test";
import { api, axe, open, world } from "../console/browser.mjs";

const require = createRequire(`${world.clients}/package.json`);
const FIRST = { ...require("@modelcontextprotocol/sdk/client/index.js"), ...require("@modelcontextprotocol/sdk/client/streamableHttp.js") };
const SECOND = require("@modelcontextprotocol/client");
const NAME = "An <b>editor</b>";

const { browser, page } = await open();
const callback = createServer((_, answer) => answer.end("Back")).listen(0, "127.0.0.1");
await once(callback, "listening");
const redirectUrl = `http://127.0.0.1:${callback.address().port}/callback`;
after(() => browser.close().then(() => callback.close()));
const press = (name, within = page) => within.getByRole("button", { name, exact: true }).click();

async function accessible(name) {
  await page.evaluate(axe);
  const { violations } = await page.evaluate(() => window.axe.run());
  if (process.env.EZ_SHOTS) await page.screenshot({ path: `${process.env.EZ_SHOTS}/${name}.png` });
  assert.deepEqual(violations.map((one) => `${name}: ${one.id} ${one.nodes[0].html}`), []);
}

async function connect(sdk, options, signIn) {
  const kept = {};
  const authProvider = { redirectUrl, clientMetadata: { client_name: NAME, redirect_uris: [redirectUrl] }, redirectToAuthorization: (url) => { kept.url = url; } };
  for (const name of ["clientInformation", "tokens", "codeVerifier", "discoveryState"]) {
    authProvider[name] = () => kept[name];
    authProvider[`save${name[0].toUpperCase()}${name.slice(1)}`] = (value) => { kept[name] = value; };
  }
  const transport = () => new sdk.StreamableHTTPClientTransport(new URL(`${world.front}/mcp`), { authProvider });
  const client = new sdk.Client({ name: "test", version: "1" }, options);
  const refused = transport();
  await assert.rejects(client.connect(refused), /Unauthorized/);
  await page.goto(kept.url.href);
  await signIn();
  await page.getByText(NAME).waitFor();
  await accessible("consent");
  await press("Allow");
  await page.waitForURL((url) => url.pathname === "/callback");
  const answer = new URL(page.url()).searchParams;
  await refused.finishAuth(answer.get("code"), answer.get("iss"));
  await client.connect(transport());
  const { refresh_token } = kept.tokens;
  kept.tokens.access_token = "expired";
  assert.equal((await client.listTools()).tools.length, 8);
  assert.notEqual(kept.tokens.refresh_token, refresh_token);
  return client;
}

// The run is cancelled only when progress has come through the proxy.
async function waitAndCancel(call) {
  const { run } = await api("POST", "/v1/runs", { workflow: "idle" });
  let cancelling;
  const onprogress = () => { cancelling ??= call({ name: "cancel", arguments: { run } }); };
  assert.match((await call({ name: "wait", arguments: { run, seconds: 50 } }, { onprogress })).content[0].text, /cancelled/);
  await cancelling;
}

test("the holder of the server's token, with revision 2025-11-25", async () => {
  const client = await connect(FIRST, {}, () => page.goto(`${page.url()}#token=${world.token}`).then(() => page.reload()));
  await waitAndCancel((params, options) => client.callTool(params, undefined, options));
  await page.goto(`${world.front}/account`);
  await page.getByText(NAME).waitFor();
  await accessible("clients");
  await page.getByRole("button", { name: /^Disconnect/ }).click();
  await page.getByRole("dialog").getByRole("button", { name: /^Disconnect/ }).click();
  await page.getByText(NAME).waitFor({ state: "detached" });
  await assert.rejects(client.listTools());
  await client.close();
  await page.evaluate(() => sessionStorage.clear());
});

test("a person of an identity provider, with revision 2026-07-28", async () => {
  const client = await connect(SECOND, { versionNegotiation: { mode: { pin: "2026-07-28" } } }, async () => {
    await press("Continue with Corp");
    await page.locator("[name=username]").fill("ada");
    await press("Enter");
  });
  await waitAndCancel((params, options) => client.callTool(params, options));
  await client.close();
});

test("a wrong request stays on the page", async () => {
  await page.goto(`${world.front}/oauth/authorize?response_type=code&redirect_uri=${redirectUrl}`);
  await page.getByText(/PKCE/).waitFor();
  await accessible("refusal");
});
