// For test_previews.py: people open previews in Chromium, and the product's page tries what it should not.
import assert from "node:assert/strict";
import { open, world } from "../console/browser.mjs";

const { browser, context, page } = await open();
const link = `${world.url}/runs/${world.run}/preview?namespace=web`;

async function signIn(tab, name) {
  await tab.getByLabel("Name").fill(name);
  await tab.getByLabel("Password").fill(world.password);
  await tab.keyboard.press("Enter");
}

// The link of a pull request leads through the sign-in, and the button opens a tab.
await page.goto(link);
await signIn(page, "ann");
await page.getByRole("heading", { name: "Second" }).waitFor();
const consoleTab = await context.newPage();
await consoleTab.goto(`${world.url}/runs/${world.run}/tasks/first?namespace=web`);
const [neighbour] = await Promise.all([context.waitForEvent("page"), consoleTab.getByRole("button", { name: "Open preview" }).nth(1).click()]);
await neighbour.getByRole("heading", { name: "First" }).waitFor();
assert.equal(await neighbour.evaluate(() => window.opener), null);
const session = (await context.cookies(world.url)).find((cookie) => cookie.name.startsWith("ez_session"));
assert.ok(session);

const answers = [];
page.on("response", (answer) => answers.push(answer));
const got = await page.evaluate(async ({ ez, other, sessionName }) => {
  const read = (address, options) => fetch(address, { credentials: "include", ...options }).then((answer) => answer.text(), () => "refused");
  const talk = (origin) => new Promise((resolve) => {
    const socket = new WebSocket(origin.replace("http", "ws") + "/talk");
    socket.onopen = () => socket.send("hello");
    socket.onmessage = (message) => resolve(message.data);
    socket.onerror = () => resolve("refused");
  });
  const start = { method: "POST", body: '{"workflow": "shop", "namespace": "web"}' };
  const found = {
    cookies: document.cookie,
    storage: sessionStorage.length + localStorage.length,
    api: await read(`${ez}/v1/me`),
    apiAsConsole: await read(`${ez}/v1/me`, { headers: { "X-Ez-Console": ez } }),
    blindStart: await read(`${ez}/v1/runs`, { ...start, mode: "no-cors", headers: { "X-Ez-Console": ez } }),
    blindRead: await read(`${ez}/v1/me`, { mode: "no-cors" }),
    apiAtOwnHost: await read("/v1/me", { headers: { "X-Ez-Console": ez } }),
    neighbour: await read(`${other}/headers`),
    neighbourSocket: await talk(other),
    serviceWorker: await navigator.serviceWorker.register("/set?Content-Type=text/javascript").then(() => "registered", () => "refused"),
    ownSocket: await talk(location.origin),
  };
  const parent = location.hostname.slice(location.hostname.indexOf(".") + 1);
  await read("/set?" + new URLSearchParams([["Set-Cookie", `${sessionName}=planted; Domain=${parent}`], ["Set-Cookie", "own=1"], ["Clear-Site-Data", '"cookies"']]));
  document.cookie = "ez_preview=planted";
  document.cookie = `ez_preview=planted; Domain=${parent}`;
  return { ...found, atServer: JSON.parse(await read("/headers")).cookie };
}, { ez: world.url, other: new URL(neighbour.url()).origin, sessionName: session.name });
assert.deepEqual(got, {
  cookies: "", storage: 0, api: "refused", apiAsConsole: "refused", blindStart: "", blindRead: "", apiAtOwnHost: "",
  neighbour: "refused", neighbourSocket: "refused", serviceWorker: "refused", ownSocket: "hello", atServer: "own=1",
});
assert.deepEqual(answers.filter((answer) => answer.url().startsWith(world.url) && answer.ok()), []);

// The console and the neighbour work as before.
assert.deepEqual((await context.cookies(world.url)).filter((cookie) => cookie.name === session.name), [session]);
assert.equal((await neighbour.reload()).status(), 200);

const stranger = await (await browser.newContext()).newPage();
assert.equal((await stranger.goto(page.url())).status(), 403);
await stranger.getByText("You are not signed in to this preview").waitFor();
await stranger.goto(link);
await signIn(stranger, "bob");
await stranger.getByText("lacks run.read in namespace web").waitFor();
assert.equal((await stranger.goto(page.url())).status(), 403);
await browser.close();
