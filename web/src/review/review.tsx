// The review of a task or of a whole run: the changes, the checks beside them, and comments that send tasks back.
import { get, path } from "../api/client";
import type { Attempt, Changes, FullRun, Task } from "../api/types";
import { Acceptance, lastScenarios, scenariosOf } from "./acceptance";
import { ChangesView } from "./changes";
import { RunChecks, TaskCheck } from "./check";
import { useRemarks } from "./remarks";

const MOST_ASKED = 24; // tasks whose changes are read to find who changed a file

// The tasks that may have changed the file, the last one first.
async function authorsOf(run: FullRun, file: string, signal: AbortSignal): Promise<string[]> {
  const merged = run.tasks.filter((task) => task.merged_head !== null).sort((a, b) => (b.finished_at ?? "").localeCompare(a.finished_at ?? "")).map((task) => task.id);
  const changes = await Promise.all(merged.slice(0, MOST_ASKED).map((task) => get<Changes>(path`/v1/runs/${run.id}/changes`, { task }, signal)));
  const authors = merged.filter((_, index) => changes[index]?.files.some((one) => one.path === file) ?? true);
  return authors.length > 0 ? authors : merged;
}

export function RunReview({ run }: { run: FullRun }) {
  const remarks = useRemarks(run, (file, signal) => authorsOf(run, file, signal));
  return (
    <>
      {remarks.element}
      <div class="review">
        <ChangesView run={run.id} stamp={run.head ?? ""} comment={remarks.commenting} />
        <div class="beside"><Acceptance scenarios={lastScenarios(run.tasks)} run={run.id} /><RunChecks run={run} /></div>
      </div>
    </>
  );
}

export function TaskReview({ run, task, earlier }: { run: FullRun; task: Task; earlier: Pick<Attempt, "number" | "error"> | undefined }) {
  const remarks = useRemarks(run, () => Promise.resolve([task.id]));
  return (
    <>
      {remarks.element}
      <div class="review">
        <ChangesView run={run.id} task={task.id} attempt={earlier?.number} stamp={`${task.state} ${task.attempt}`} comment={remarks.commenting} />
        <div class="beside"><Acceptance scenarios={earlier ? [] : scenariosOf(task)} /><TaskCheck run={run.id} task={task} earlier={earlier} /></div>
      </div>
    </>
  );
}
