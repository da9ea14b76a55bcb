// The tab that the tests share, and what a person does in it. A test also fails by a fault of a script or a request to elsewhere.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { dirname } from "node:path";
import { after, test as nodeTest } from "node:test";
import { api, open, signedIn, visit, world } from "./browser.mjs";

export const { browser, context, page } = await open();
export const dialog = page.getByRole("dialog");
const faults = [];
page.on("pageerror", (error) => faults.push(`script: ${error.message}`));
page.on("console", (message) => {
  if (message.type() === "error" && !/status of (400|401|404|409|422|503)|net::ERR_/.test(message.text())) faults.push(message.text());
});
page.on("request", (request) => {
  if (!request.url().startsWith(world.url) && !/^(blob|data):/.test(request.url())) faults.push(`asked ${request.url()}`);
});
await page.goto(signedIn("/"));
await page.locator("main").waitFor();
after(() => browser.close());

export function test(name, body) {
  nodeTest(name, async () => {
    faults.length = 0;
    try {
      await body();
      assert.deepEqual(faults, []);
    } catch (error) {
      console.log(`${page.url()} shows: ${(await page.locator("body").innerText()).replace(/\s+/g, " ").slice(0, 1200)}`);
      await context.setOffline(false);
      await page.goto(signedIn("/runs?namespace=default"));
      throw error;
    }
  });
}

export const go = (path) => visit(page, path);
export const press = (name, within = page) => within.getByRole("button", { name, exact: true }).click();
export const see = (text, within = page) => within.getByText(text).first().waitFor();
export const runIs = (state) => page.locator(".of-run .state").getByText(state, { exact: true }).waitFor();
export const shownRun = () => new URL(page.url()).pathname.split("/")[2];

// A button, and the one of its question.
export async function confirm(name, answer = name, within = page) {
  await press(name, within);
  await press(answer, dialog);
  await dialog.waitFor({ state: "detached" });
}

export async function copied(within = dialog) {
  await press("Copy the command", within);
  return page.evaluate(() => navigator.clipboard.readText());
}

// What a shell on the server's machine prints for it.
export function typed(script) {
  const who = { GIT_AUTHOR_NAME: "Ada", GIT_AUTHOR_EMAIL: "ada@example.com", GIT_COMMITTER_NAME: "Ada", GIT_COMMITTER_EMAIL: "ada@example.com" };
  const env = { ...process.env, ...who, PATH: `${dirname(world.ez)}:${process.env.PATH}`, EZ_DATA: world.data };
  return execFileSync("sh", ["-ec", script], { env, cwd: world.folder, encoding: "utf8", stdio: "pipe", timeout: 60_000 });
}

export async function start(workflow, namespace = "default") {
  await api("POST", "/v1/workflows", { source: JSON.stringify(workflow), namespace });
  return (await api("POST", "/v1/runs", { workflow: workflow.name, namespace })).run;
}

// A run of one task, `work`, whose worker is the test.
export async function leased(name) {
  const run = await start({ name, tasks: [{ id: "work", agent: { type: name }, prompt: "Work." }] });
  const { agent } = await api("POST", "/v1/agents", { name, type: name });
  const [{ task, attempt, fence, kind }] = (await api("POST", "/v1/work", { agent, want: 1, wait_ms: 30_000 })).tasks;
  let offset = 0;
  return {
    run,
    print: async (text) => { offset = (await api("POST", `/v1/runs/${run}/tasks/work/attempts/1/logs?fence=${fence}&offset=${offset}`, Buffer.from(text))).size; },
    finish: (more) => api("POST", "/v1/work", { agent, want: 0, results: [{ run, task, attempt, fence, kind, outcome: "succeeded", ...more }] }),
  };
}

export async function saved(click) {
  const [download] = await Promise.all([page.waitForEvent("download"), click()]);
  return download.path();
}
