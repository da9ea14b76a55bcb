// Runs as rows, the same in every list.
import { currentNamespace } from "../api/client";
import type { Page, Run } from "../api/types";
import { count, line, person } from "../lib/text";
import { isOver } from "../run/actions";
import { isOfJob, useJobs } from "../run/jobs";
import { addressOf, ForgeLinks, lookAtForge, Standing, titleOf } from "../run/standing";
import { WaitLines } from "../run/waits";
import { Lasted, Spent, Time, Unconfirmed } from "../ui/basics";
import { toneOf, type Tone } from "../ui/state";

const ORDER: Tone[] = ["good", "run", "ask", "bad", "hold"];

export const anyLive = (runs: Page<Run>): boolean => runs.items.some((run) => !isOver(run.state));

// How far a run is: its tasks by what became of them, or the requirements of its goal.
export function Progress({ run }: { run: Run }) {
  const { done, total } = run.goal ? { done: run.goal.holding, total: run.goal.requirements } : run.progress;
  if (isOfJob(run)) return null; // its tasks succeed whatever they find
  if (total === 0) return <span class="faint">–</span>;
  const parts = new Map<Tone, number>();
  for (const [state, number] of Object.entries(run.goal ? {} : run.counts ?? {})) parts.set(toneOf(state, true), (parts.get(toneOf(state, true)) ?? 0) + number);
  parts.set("good", done);
  return (
    <span class="progress" title={run.goal ? `${done} of ${count(total, "requirement")} hold` : `${done} of ${count(total, "task")} done`}>
      <span class="bar" aria-hidden="true">
        {ORDER.map((tone) => parts.has(tone) && <i key={tone} class={tone} style={{ width: `${((parts.get(tone) ?? 0) / total) * 100}%` }} />)}
      </span>
      <span class="number soft">{done}/{total}</span>
    </span>
  );
}

export function Labels({ run }: { run: Run }) {
  const labels = Object.entries(run.labels ?? {}).filter(([name]) => !name.startsWith("ez/"));
  if (labels.length === 0) return null;
  return <span class="labels">{labels.slice(0, 4).map(([name, value]) => <span key={name} class="label">{line(`${name}: ${value}`, 40)}</span>)}</span>;
}

export function RunRows({ runs, label }: { runs: Run[]; label: string }) {
  const jobs = useJobs(runs.some(isOfJob)).data;
  return (
    <div class="scroll">
      <table class="rows runs" aria-label={label}>
        <thead>
          <tr><th>Run</th><th class="wide">By</th><th class="wide">Progress</th><th class="right">Cost</th><th class="right wide">Took</th><th class="right">Started</th></tr>
        </thead>
        <tbody>
          {runs.map((run) => (
            <tr key={run.id}>
              <td><div class="main-cell">
                <Standing run={run} jobs={jobs} bare />
                <a class="row-link" href={addressOf(run, run.needs_review && !run.goal ? "/changes" : "")}>
                  <b>{line(titleOf(run), 70)}</b> <span class="id">{run.id}</span>
                </a>
                {run.namespace !== currentNamespace() && <span class="label">{line(run.namespace, 40)}</span>}
                {run.goal && <span class="badge">{run.goal.requirements === 0 ? "goal" : `${run.goal.holding} of ${run.goal.requirements} hold`}</span>}
                {run.waiting_for_person ? <span class="badge ask">{run.needs_review ? "needs review" : count(run.waiting_for_person, "decision")}</span> : null}
                {run.error && !lookAtForge(run) ? <span class="why-line">{line(run.error.message || run.error.code, 110)}</span> : <Labels run={run} />}
              </div><WaitLines run={run} /><ForgeLinks run={run} /></td>
              <td class="soft number wide">{line(person(run.started_by ?? ""), 24)}</td>
              <td class="wide"><Progress run={run} /></td>
              <td class="right"><Spent cost={run.cost_microusd} included={run.subscription_microusd} budget={run.budget_microusd} /><Unconfirmed amount={run.unconfirmed_microusd} /></td>
              <td class="right wide"><Lasted from={run.created_at} to={run.finished_at} /></td>
              <td class="right soft"><Time at={run.created_at} /></td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
