// What a person reads first on a task: what is asked of them, what failed or why it waits, and the agent's summary.
import { get, path } from "../api/client";
import type { FullRun, Json, Task, Why } from "../api/types";
import { useLive } from "../lib/live";
import { line, plain } from "../lib/text";
import { withLocalTimes } from "../lib/time";
import { Markdown } from "../ui/markdown";
import { isOver } from "./actions";
import { LogSource } from "./log-source";
import { failedTests } from "./log-turns";

const WHY_MS = 3000; // a reason also changes with other tasks and with agents
const OF_THE_SCHEDULER = new Set(["running", "choice", "selection", "line", "share"]);
const TAIL = 64 * 1024; // bytes of the log
const MOST_TESTS = 5;

// The summary, and the output without it.
export function splitOutput(output: Json): [string, Json] {
  if (output === null || typeof output !== "object" || Array.isArray(output)) return ["", output];
  const { summary, ...rest } = output;
  return typeof summary === "string" ? [summary, Object.keys(rest).length > 0 ? rest : null] : ["", output];
}

const sentences = (reasons: Why["reasons"]): string => withLocalTimes(plain(reasons.map((reason) => reason.text).join(" ")));

export const failedItsCheck = (task: Task): boolean => task.error?.code === "VERIFY_FAILED" && ["paused", "failed", "backoff"].includes(task.state);

export function FailedTests({ run, task }: { run: string; task: Task }) {
  const log = new LogSource(run, task.id, task.attempt);
  const tests = useLive(log.target, async (signal) => failedTests((await log.tail(TAIL, signal)).text)).data ?? [];
  if (tests.length === 0) return null;
  return (
    <ul class="why wrong" aria-label="Failed tests">
      {tests.slice(0, MOST_TESTS).map((test) => <li key={test}><code>{line(test, 240)}</code></li>)}
      {tests.length > MOST_TESTS && <li>and {tests.length - MOST_TESTS} more</li>}
    </ul>
  );
}

export function Headline({ run, task }: { run: FullRun; task: Task }) {
  const target = path`/v1/runs/${run.id}/tasks/${task.id}/why`;
  const reasons = useLive(`${target} ${task.state} ${task.attempt} ${run.state}`, (signal) => get<Why>(target, {}, signal), isOver(run.state) ? 0 : WHY_MS).data?.reasons ?? [];
  const asked = task.state === "approval" || task.state === "question" ? task.message : undefined;
  const main = sentences(reasons.filter(({ kind }) => !OF_THE_SCHEDULER.has(kind) && !(asked && kind === "question")));
  const scheduling = sentences(reasons.filter(({ kind }) => OF_THE_SCHEDULER.has(kind)));
  const [summary] = splitOutput(task.output);
  return (
    <>
      {asked && <div class="lead asked"><Markdown text={asked} /></div>}
      {failedItsCheck(task) && <FailedTests run={run.id} task={task} />}
      {summary.trim() !== "" && <div class="lead" role="group" aria-label="Summary" tabIndex={0}><Markdown text={summary} /></div>}
      {main !== "" && <p class="why">{main}</p>}
      {scheduling !== "" && <details class="why"><summary>Scheduling</summary><p class="soft">{scheduling}</p></details>}
    </>
  );
}
