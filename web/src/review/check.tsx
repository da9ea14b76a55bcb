// The checks beside a diff: their verdicts, and what they printed.
import { get, path } from "../api/client";
import type { Attempt, Check, FullRun, Page, Task } from "../api/types";
import { useLive } from "../lib/live";
import { line, plain } from "../lib/text";
import { pieces } from "../run/ansi";
import { LogSource } from "../run/log-source";
import { LogLink } from "../run/merge-queue";
import { Trouble } from "../ui/basics";
import { Mark } from "../ui/state";
import { Gaps } from "./gaps";
import { verdictOfAttempt, verdictOfTask, type Verdict } from "./verdict";

const TAIL = 64 * 1024; // bytes of the log's end
const MOST_CHECKS = 200;

async function printedLast(log: LogSource, signal: AbortSignal): Promise<string> {
  const tail = new TextDecoder().decode(await log.read(Math.max(0, (await log.size(signal)) - TAIL), TAIL, signal));
  const printed = tail.split(/\[ez\] verify(?: on the merged tree)?: .*\n/).at(-1) ?? "";
  return printed.replace(/\[ez\] merged .*\n$/, "").trimEnd().split("\n").map((row) => pieces(row).map((piece) => piece.text).join("")).join("\n");
}

function Printed({ log }: { log: LogSource }) {
  const { data, problem } = useLive(log.target, (signal) => printedLast(log, signal));
  return data ? <><p class="soft">The log ends with</p><pre tabIndex={0}>{data}</pre></> : <Trouble problem={problem} />;
}

function Said({ check, verdict }: { check: Check; verdict: Verdict }) {
  return <><b class="verdict"><Mark tone={verdict.tone} size={15} />{verdict.words}</b>{check.work.verify && <code>{line(check.work.verify, 300)}</code>}</>;
}

// `earlier`: the attempt that is shown, unless it is the newest.
export function TaskCheck({ run, task, earlier }: { run: string; task: Task; earlier: Pick<Attempt, "number" | "error"> | undefined }) {
  const { data, problem } = useLive(`${run} ${task.id} ${task.attempt} ${task.state}`, (signal) => get<Page<Check>>(path`/v1/runs/${run}/checks`, { task: task.id }, signal));
  const check = data?.items[0];
  if (!check) return <Trouble problem={problem} />;
  const verdict = earlier ? verdictOfAttempt(check, earlier.error) : verdictOfTask(check, task);
  // The log of a batch ends with whichever of its checks ran last.
  const { batch = 1, log } = (!earlier && task.state === "succeeded" && check.merge_check) || {};
  return (
    <section class="check" aria-label="The check">
      <Said check={check} verdict={verdict} />
      {!earlier && <Gaps task={task} />}
      {batch > 1 && log && <p class="soft">It ran in a batch of {batch}, in the <LogLink log={log} run={run} />.</p>}
      {verdict.ran && batch < 2 && <Printed log={new LogSource(run, task.id, earlier?.number ?? task.attempt)} />}
    </section>
  );
}

export function RunChecks({ run }: { run: FullRun }) {
  const { data, problem } = useLive(`${run.id} ${run.head ?? ""}`, (signal) => get<Page<Check>>(path`/v1/runs/${run.id}/checks`, { limit: MOST_CHECKS }, signal));
  if (!data?.items.length) return <Trouble problem={problem} />;
  const tasks = new Map(run.tasks.map((task) => [task.id, task]));
  return (
    <section class="check" aria-label="The checks">
      <ul>
        {data.items.map((check) => {
          const task = tasks.get(check.task);
          return task && <li key={task.id}><a href={path`/runs/${run.id}/tasks/${task.id}?tab=changes`}>{plain(task.id)}</a><Said check={check} verdict={verdictOfTask(check, task)} /></li>;
        })}
      </ul>
      {data.next_cursor && <p class="soft">Further tasks have theirs on their own pages.</p>}
    </section>
  );
}
