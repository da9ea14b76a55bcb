// The checks beside a diff: their verdicts, and what they printed.
import { path } from "../api/client";
import type { Attempt, FullRun, Task } from "../api/types";
import { useLive } from "../lib/live";
import { line, plain } from "../lib/text";
import { pieces } from "../run/ansi";
import { LogSource } from "../run/log-source";
import { LogLink } from "../run/merge-queue";
import { Trouble } from "../ui/basics";
import { VerdictHeadline, VerdictView } from "./verdict";

const TAIL = 64 * 1024; // bytes of the log's end
const MOST_CHECKS = 200;

async function printedLast(log: LogSource, signal: AbortSignal): Promise<string> {
  const tail = new TextDecoder().decode(await log.read(Math.max(0, (await log.size(signal)) - TAIL), TAIL, signal));
  const runs = tail.split(/\[ez\] verify(?: on the merged tree)?: .*\n/);
  // A merge that reuses the verdict of the work has printed nothing itself.
  const printed = runs.slice(1).filter((one) => !/^(\[ez\] .*\n)*\[ez\] verdict reused: /.test(one)).at(-1) ?? runs.at(-1) ?? "";
  return printed.replace(/(\[ez\] (merged |usage: |\d+ changed files ).*\n)+$/, "").trimEnd().split("\n").map((row) => pieces(row).map((piece) => piece.text).join("")).join("\n");
}

function Printed({ log }: { log: LogSource }) {
  const { data, problem } = useLive(log.target, (signal) => printedLast(log, signal));
  return data ? <><p class="soft">Its output ends with</p><pre tabIndex={0}>{data}</pre></> : <Trouble problem={problem} />;
}

// `earlier`: the attempt that is shown, unless it is the newest. The verdict is about the newest.
export function TaskCheck({ run, task, earlier }: { run: string; task: Task; earlier: Pick<Attempt, "number" | "error"> | undefined }) {
  if (!task.verdict) return null;
  const { error } = earlier ?? task;
  const ran = error?.code === "VERIFY_FAILED" || (!earlier && task.verdict.steps.length > 0);
  // The log of a batch ends with whichever of its checks ran last.
  const { batch = 1, log } = (!earlier && task.state === "succeeded" && task.merge_check) || {};
  return (
    <section class="check" aria-label="The check">
      {earlier ? <b class="verdict">Attempt {earlier.number} was not merged{error && `: ${line(error.message, 300)}`}</b> : <VerdictView verdict={task.verdict} />}
      {batch > 1 && log && <p class="soft">It ran in a batch of {batch}, in the <LogLink log={log} run={run} />.</p>}
      {ran && batch < 2 && <Printed log={new LogSource(run, task.id, earlier?.number ?? task.attempt)} />}
    </section>
  );
}

export function RunChecks({ run }: { run: FullRun }) {
  if (!run.verdict) return null;
  const judged = run.tasks.flatMap(({ id, verdict }) => (verdict ? [{ id, verdict }] : []));
  return (
    <section class="check" aria-label="The checks">
      <VerdictView verdict={run.verdict} />
      <ul>
        {judged.slice(0, MOST_CHECKS).map(({ id, verdict }) => <li key={id}><a href={path`/runs/${run.id}/tasks/${id}?tab=changes`}>{plain(id)}</a>{judged.length > 1 && <VerdictHeadline verdict={verdict} />}</li>)}
      </ul>
      {judged.length > MOST_CHECKS && <p class="soft">Further tasks have theirs on their own pages.</p>}
    </section>
  );
}
