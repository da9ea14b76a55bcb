// The merge queue of a run's branch, and the way from a change to the log in which it was checked.
import { useState } from "preact/hooks";
import { path } from "../api/client";
import type { FullRun, MergeQueueEntry, Task } from "../api/types";
import { line, plain } from "../lib/text";
import { Button } from "../ui/basics";
import { Mark, type Tone } from "../ui/state";
import { labelOf, type Labelled } from "./labels";

const FIRST = 10;
const TONES: Partial<Record<MergeQueueEntry["status"], Tone>> = {
  batch: "run", trial: "run", merging: "run", landing: "good", passed: "good", failed: "bad", suspected: "hold", paused: "hold",
};

// `log` is RUN/TASK; the run is named when it is another one.
export function LogLink({ log, run, tasks = [] }: { log: string; run: string; tasks?: Labelled }) {
  const [of = "", task = ""] = log.split("/");
  return <a href={path`/runs/${of}/tasks/${task}?tab=log`}>log of {line(of === run ? labelOf(tasks, task) : log, 70)}</a>;
}

// With what a task is being checked, or was when it landed.
export function BatchFact({ run, task }: { run: FullRun; task: Task }) {
  const queued = run.merge_queue?.changes.find((change) => change.run === run.id && change.task === task.id);
  const { batch, log } = queued ?? task.merge_check ?? {};
  if (!log || (batch ?? 1) < 2) return null;
  return <span>{queued ? "one of" : "checked in a batch of"} {batch}{queued && " on a worker"}: <LogLink log={log} run={run.id} tasks={run.tasks} /></span>;
}

function Row({ run: { id: run, tasks }, change }: { run: FullRun; change: MergeQueueEntry }) {
  return (
    <tr>
      <td class="number soft">{change.position ?? "–"}</td>
      <td><div class="main-cell">
        <Mark tone={TONES[change.status] ?? "idle"} size={15} />
        {change.run === null || change.task === null
          ? <span class="soft">of a run that you may not read</span>
          : <a href={path`/runs/${change.run}/tasks/${change.task}`}>{line(change.run === run ? labelOf(tasks, change.task) : `${change.run}/${change.task}`, 70)}</a>}
        <span class="why-line">{line(change.text, 160)}</span>
      </div></td>
      <td class="wide">{change.log && <LogLink log={change.log} run={run} tasks={tasks} />}</td>
      <td class="right soft">{plain(change.expected_wait)}</td>
    </tr>
  );
}

export function MergeQueue({ run }: { run: FullRun }) {
  const [all, setAll] = useState(false);
  const queue = run.merge_queue;
  if (!queue) return null;
  return (
    <section class="merge-queue" aria-label="The merge queue">
      <p><b>Merge queue</b> <span class="soft">{plain(queue.summary)}</span></p>
      <div class="scroll">
        <table class="rows" aria-label="Queued changes">
          <thead><tr><th>Place</th><th>Change</th><th class="wide">Output</th><th class="right">Expected wait</th></tr></thead>
          <tbody>{queue.changes.slice(0, all ? undefined : FIRST).map((change, index) => <Row key={index} run={run} change={change} />)}</tbody>
        </table>
      </div>
      {!all && queue.changes.length > FIRST && <p class="center"><Button onClick={() => setAll(true)}>Show all {queue.changes.length}</Button></p>}
    </section>
  );
}
