// Runs as rows, the same in every list.
import { path } from "../api/client";
import type { Page, Run } from "../api/types";
import { count, line, words } from "../lib/text";
import { isOver } from "../run/actions";
import { Lasted, Spent, Time } from "../ui/basics";
import { State, toneOf, type Tone } from "../ui/state";

const ORDER: Tone[] = ["good", "run", "ask", "bad", "hold", "idle"];
const NO_STATE = new Set(["total", "open"]);

export const anyLive = (runs: Page<Run>): boolean => runs.items.some((run) => !isOver(run.state));

// How far a run is: its tasks by what became of them.
export function Progress({ counts }: { counts: Record<string, number> | undefined }) {
  if (!counts?.["total"]) return <span class="faint">–</span>;
  const total = counts["total"];
  const parts = new Map<Tone, number>();
  for (const [state, number] of Object.entries(counts)) {
    if (!NO_STATE.has(state)) parts.set(toneOf(state, true), (parts.get(toneOf(state, true)) ?? 0) + number);
  }
  const ended = total - (counts["open"] ?? 0);
  const said = Object.entries(counts).filter(([state]) => !NO_STATE.has(state)).map(([state, number]) => `${number} ${words(state)}`).join(", ");
  return (
    <span class="progress" title={said}>
      <span class="bar" aria-hidden="true">
        {ORDER.map((tone) => parts.has(tone) && <i key={tone} class={tone} style={{ width: `${((parts.get(tone) ?? 0) / total) * 100}%` }} />)}
      </span>
      <span class="number soft">{ended}/{total}</span>
    </span>
  );
}

export function Labels({ run }: { run: Run }) {
  const labels = Object.entries(run.labels ?? {});
  if (labels.length === 0) return null;
  return <span class="labels">{labels.slice(0, 4).map(([name, value]) => <span key={name} class="label">{line(`${name}: ${value}`, 40)}</span>)}</span>;
}

export function RunRows({ runs, label }: { runs: Run[]; label: string }) {
  return (
    <div class="scroll">
      <table class="rows runs" aria-label={label}>
        <thead>
          <tr><th>Run</th><th class="wide">Tasks</th><th class="right">Cost</th><th class="right wide">Took</th><th class="right">Started</th></tr>
        </thead>
        <tbody>
          {runs.map((run) => (
            <tr key={run.id}>
              <td><div class="main-cell">
                <State state={run.state} bare />
                <a class="row-link" href={path`/runs/${run.id}`}>
                  <b>{line(run.workflow, 60)}</b> <span class="id">{run.id}</span>
                </a>
                {run.goal && <span class="badge">{run.goal.requirements === 0 ? "goal" : `${run.goal.holding} of ${run.goal.requirements} hold`}</span>}
                {run.waiting_for_person ? <span class="badge ask">{count(run.waiting_for_person, "decision")}</span> : null}
                {run.error ? <span class="why-line">{line(run.error.message || run.error.code, 110)}</span> : <Labels run={run} />}
              </div></td>
              <td class="wide"><Progress counts={run.counts} /></td>
              <td class="right"><Spent cost={run.cost_microusd} budget={run.budget_microusd} /></td>
              <td class="right wide"><Lasted from={run.created_at} to={run.finished_at} /></td>
              <td class="right soft"><Time at={run.created_at} /></td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
