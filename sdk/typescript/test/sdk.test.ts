import assert from "node:assert/strict";
import { execSync } from "node:child_process";
import { EventEmitter, once } from "node:events";
import { after, test, type TestContext } from "node:test";
import { Client, type EzError, FinalError, paginate, QueueManager, type TaskHandler } from "ez-aigent";
import { Server } from "./server.js";

const server = await new Server().start();
after(() => server.remove());
const ez = new Client({ data: server.data });
const slow = { timeout: 120_000 };
const text = (bytes: Uint8Array) => Buffer.from(bytes).toString();

/** A workflow of one task, and a worker for it as long as the test lasts. */
async function serve(t: TestContext, name: string, handler: TaskHandler, task: object = {}, repository?: string) {
  const only = { id: "only", agent: { type: name }, prompt: "do", on_failure: "fail", retry: { max_attempts: 1 }, ...task };
  await ez.register({ name, repository, inputs: { n: { type: "int", default: 0 } }, tasks: [only] });
  const stop = new AbortController();
  const ended = ez.work({ type: name, capacity: 50, signal: stop.signal }, handler);
  t.after(() => (stop.abort(), ended));
  return { stop, ended };
}

const taskOf = async (name: string, n = 0) => (await ez.result(await ez.start(name, { n }))).tasks![0]!;

test("many runs share their requests and one stream; a bad one fails alone", slow, async (t) => {
  await serve(t, "many", () => {});
  const paths: string[] = [];
  const client = await server.behindProxy(t, (path) => (paths.push(path), path));
  const bad = assert.rejects(client.start("absent"), { code: "WORKFLOW_NOT_FOUND", retry: false });
  const runs = await Promise.all(Array.from({ length: 300 }, () => client.start("many", {}, { labels: { a: "b" } })));
  await bad;
  assert.deepEqual(new Set(await Promise.all(runs.map((run) => client.wait(run)))), new Set(["succeeded"]));
  const shared = paths.filter((path) => !path.startsWith("/v1/runs/"));
  assert.deepEqual(shared, ["/v1/run-starts", "/v1/run-starts", "/v1/events?state=finished"]);
  const listed = new Set();
  for await (const run of paginate((cursor) => ez.api.listRuns({ label: { a: "b" }, cursor }))) listed.add(run.id);
  assert.deepEqual(listed, new Set(runs));
  assert.equal(await ez.wait(runs[0]!), "succeeded");
});

test("a lost answer starts nothing twice, and an unsafe call is not repeated", slow, async (t) => {
  await ez.register({ name: "once", tasks: [{ id: "a", run: "true" }] });
  let calls = 0;
  const client = await server.behindProxy(t, (path) => (calls++ % 2 === 0 ? "lose" : path));
  await client.start("once");
  await assert.rejects(client.api.startRun({ workflow: "once" }), { code: "SERVER_UNREACHABLE" });
  assert.equal(calls, 3);
  assert.equal((await ez.api.listRuns({ workflow: "once" })).items.length, 2);
});

test("a server without batches and the shared stream is polled", slow, async (t) => {
  await serve(t, "older", () => {});
  const client = await server.behindProxy(t, (path) => path.replace(/run-starts|events/, "absent"));
  assert.equal(await client.wait(await client.start("older")), "succeeded");
});

test("a client keeps to its namespace, and can wait for a run of another", slow, async () => {
  const team = new Client({ data: server.data, namespace: "team" });
  await team.register({ name: "theirs", tasks: [{ id: "a", run: "true" }] });
  await assert.rejects(ez.start("theirs"), { code: "WORKFLOW_NOT_FOUND" });
  const run = await team.start("theirs");
  const [own, other] = await Promise.all([team.wait(run), ez.wait(run), team.api.cancelRun(run)]);
  assert.deepEqual([own, other], ["cancelled", "cancelled"]);
});

test("errors have codes", slow, async () => {
  await assert.rejects(ez.register("name: x\ntasks: 3"), (error: EzError) => Array.isArray(error.problem.errors));
  await assert.rejects(ez.wait("r999999"), { code: "RUN_NOT_FOUND" });
  await assert.rejects(ez.work({ type: "exec" }, () => {}), { code: "INVALID_ARGUMENT" });
  await assert.rejects(new Client({ server: server.url, data: server.data }).api.listRuns(), { code: "UNAUTHENTICATED" });
  assert.throws(() => new Client({ server: "no address" }), { code: "INVALID_ARGUMENT" });
});

test("logs, artifacts and large outputs arrive, without secrets", slow, async (t) => {
  await ez.api.setSecret("word", { value: "open-sesame" });
  const handler: TaskHandler = async (_, attempt) => {
    const secret = (await attempt.secrets()).word!.value;
    void attempt.log("one");
    void attempt.log(`two ${secret}`);
    await attempt.artifact("note.txt", "kept");
    return { secret, filler: "x".repeat(20_000) };
  };
  await serve(t, "rich", handler, { secrets: ["word"] });
  const run = await ez.result(await ez.start("rich"));
  const task = run.tasks![0]!;
  assert.equal(text(await ez.api.getLog(run.id, "only", 1)), "one\ntwo [redacted]\n");
  assert.equal(text(await ez.download(task.artifacts![0]!.sha256)), "kept");
  assert.equal(JSON.parse(text(await ez.download(task.output_sha256!))).secret, "[redacted]");
});

test("a handler that throws or returns nonsense fails its own task only", slow, async (t) => {
  await serve(t, "mixed", async ({ inputs }, attempt) => {
    if (inputs?.n === 1) throw new FinalError("never");
    if (inputs?.n === 2) await attempt.artifact("../outside", "x");
    return inputs?.n === 3 ? "\ud800" : "fine";
  });
  const tasks = await Promise.all([0, 1, 2, 3].map((n) => taskOf("mixed", n)));
  const outcomes = tasks.map((task) => task.error?.code ?? task.output);
  assert.deepEqual(outcomes, ["fine", "AGENT_FAILED", "OUTPUT_INVALID", "OUTPUT_INVALID"]);
});

test("a task with a check is not passed unchecked", slow, async (t) => {
  const commit = "git -C repo -c user.name=a -c user.email=a@example.org commit --allow-empty -m first";
  execSync(`git init -q repo && ${commit}`, { cwd: server.data });
  await serve(t, "checked", () => {}, { verify: "false", workspace: "write" }, `${server.data}/repo`);
  assert.match((await taskOf("checked")).error!.message!, /needs `ez agent`/);
});

test("one answer does not pass for a vote", slow, async (t) => {
  await serve(t, "voted", () => "alone", { quorum: { agents: 3 } });
  assert.match((await taskOf("voted")).error!.message!, /a quorum.*needs `ez agent`/);
});

test("a cancel reaches the handler, and waiting can be given up", slow, async (t) => {
  const seen = new EventEmitter();
  await serve(t, "endless", async (_, { signal }) => (seen.emit("begun"), await once(signal, "abort"), seen.emit("told")));
  const [run] = await Promise.all([ez.start("endless"), once(seen, "begun")]);
  await assert.rejects(ez.wait(run, { signal: AbortSignal.timeout(1) }), { name: "TimeoutError" });
  await Promise.all([once(seen, "told"), ez.api.cancelRun(run)]);
  assert.equal(await ez.wait(run), "cancelled");
});

test("a worker that was removed registers again", slow, async (t) => {
  await serve(t, "removed", () => "done");
  await taskOf("removed");
  await ez.api.removeAgent((await ez.api.listAgents({ type: "removed" })).items[0]!.id);
  assert.equal((await taskOf("removed")).output, "done");
});

test("worker, waiter and follower outlast kill -9; a stopped worker finishes its task", slow, async (t) => {
  const seen = new EventEmitter();
  const { stop, ended } = await serve(t, "crash", () => (seen.emit("begun"), once(seen, "go")));
  const [run] = await Promise.all([ez.start("crash"), once(seen, "begun")]);
  const [end, events] = [ez.wait(run), ez.follow(run)];
  assert.equal((await events.next()).value.event, "snapshot");
  await server.kill();
  await server.start();
  stop.abort();
  seen.emit("go");
  let last;
  for await (const event of events) last = event;
  assert.deepEqual([await end, last], ["succeeded", { event: "end", data: { state: "succeeded" } }]);
  await ended;
  assert.deepEqual((await ez.api.listAgents({ type: "crash" })).items, []);
});

test("a job that fails comes again, then becomes a dead letter", slow, async () => {
  const queues = new QueueManager({}, ez);
  await queues.publish("jobs", { task: "good", priority: "high" });
  await queues.publish("jobs", { task: "bad", routing: "agent.claude" });
  const stop = new AbortController();
  const seen: unknown[] = [];
  const handler = (task: unknown) => {
    if (seen.push(task) === 3) stop.abort();
    if (task === "bad") throw new Error("no\nway");
  };
  await queues.subscribe("jobs", handler, { signal: stop.signal, maxAttempts: 2 });
  assert.deepEqual(seen.sort(), ["bad", "bad", "good"]);
  assert.deepEqual((await ez.api.listDeadLetters()).items.map(({ reason }) => reason), ["no way"]);
  await assert.rejects(ez.publish("jobs", new Uint8Array(1_100_000)), { code: "REQUEST_INVALID" });
});

test("TLS is verified", slow, async (t) => {
  const secure = await new Server().start("--tls", "auto");
  t.after(() => secure.remove());
  assert.deepEqual((await new Client({ data: secure.data }).api.listRuns()).items, []);
  await assert.rejects(new Client({ server: secure.url }).api.listRuns(), { code: "TLS_FAILED" });
});

test("a goal starts once, is planned again, changed, edited and waived", slow, async (t) => {
  const own = await new Server(1).start();
  const client = new Client({ data: own.data });
  const agent = (await client.api.registerAgent({ name: "planner", type: "planner" })).agent;
  await client.api.registerAgent({ name: "idle", type: "idle" }); // never writes its check, so the goal stays open
  t.after(() => own.remove());
  const plans = async (id: string) => {
    const { run, task, attempt, fence, kind } = (await client.api.work({ agent, want: 1, wait_ms: 60_000 })).tasks[0]!;
    const edits = [{ edit: "add_requirement", id, text: id }, { edit: "add_task", id, run: "true", requirements: [id] }];
    await client.api.work({ agent, want: 0, results: [{ run, task, attempt, fence, kind, outcome: "succeeded", output: { edits } }] });
  };
  const repository = `${own.data}/shop`;
  execSync(`git init -q ${repository} && git -C ${repository} -c user.name=a -c user.email=a@b commit -q --allow-empty -m first`);
  let calls = 0;
  const losing = await own.behindProxy(t, (path) => (calls++ === 0 ? "lose" : path));
  const { run, created } = await losing.goals.start("A shop", repository, { agent: "planner", agents: ["idle"], cost_budget: 3 });
  assert.deepEqual([run, created], ["r1", false]);
  const { goals } = client;
  const planned = async (id: string, change?: number) => (await Promise.all([goals.proposal(run, { change }), plans(id)]))[0];
  await goals.reject(await planned("wrong"), "Not that");
  await goals.approve(await planned("a"));
  const more = await planned("b", (await goals.change(run, "Also b")).change);
  assert.deepEqual([more.state, more.lines[0]], ["proposed", "+ requirement b: b"]);
  await goals.reject(more);
  await assert.rejects(goals.approve(await goals.proposal(run)), { code: "WRONG_STATE" });
  await assert.rejects(goals.proposal(run, { change: 3 }), { code: "INVALID_ARGUMENT" });
  const { lines } = await goals.edit(run, [{ edit: "drop_requirement", id: "a", reason: "No" }], { preview: true });
  assert.deepEqual(lines, ["- requirement a: a (No)"]);
  await client.api.cancelRun(run);
  const { run: next } = await goals.retry(run, { cost_budget: 7 });
  await goals.waive(next, "a", "Seen");
  const goal = await goals.result(next);
  assert.equal(goal.run.budget_microusd, 7_000_000);
  assert.deepEqual([goal.run.goal?.met, goal.requirements.map(({ id, state }) => [id, state])], [true, [["a", "waived"]]]);
});
