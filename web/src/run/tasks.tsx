// The tasks of a run as a list with their times: the timeline, and the graph for those who read it as text.
import { useState } from "preact/hooks";
import { path } from "../api/client";
import type { FullRun, Task } from "../api/types";
import { useNow } from "../lib/live";
import { line, plain } from "../lib/text";
import { duration } from "../lib/time";
import { Button } from "../ui/basics";
import { State, stateOf, toneOf } from "../ui/state";
import { isOver } from "./actions";
import { nameOf } from "./labels";

const STEP = 200;

interface Span {
  from: number;
  to: number;
}

function Row({ run, task, selected, all, now }: { run: string; task: Task; selected: boolean; all: Span; now: number }) {
  const from = task.started_at ? Date.parse(task.started_at) : 0;
  const to = task.finished_at ? Date.parse(task.finished_at) : now;
  const part = (time: number): number => (Math.max(0, time - all.from) / Math.max(1, all.to - all.from)) * 100;
  return (
    <tr class={selected ? "selected" : undefined}>
      <td><div class="main-cell">
        <State state={stateOf(task)} ofTask bare />
        <a class={task.group === null ? "row-link" : "row-link inner"} href={path`/runs/${run}/tasks/${task.id}`} aria-current={selected ? "true" : undefined}>
          {task.group === null ? line(nameOf(task), 70) : `${plain(task.id)} ${line(JSON.stringify(task.item), 50)}`}
        </a>
        {task.attempt > 1 && <span class="badge">{task.attempt} attempts</span>}
        {task.error && <span class="why-line">{line(task.error.message, 120)}</span>}
      </div></td>
      <td class="soft wide">{task.agent_type && plain(task.agent_type)}</td>
      <td class="when" aria-hidden="true"><div>{from > 0 && <i class={toneOf(task.state, true)} style={{ left: `${part(from)}%`, width: `max(3px, ${part(to) - part(from)}%)` }} />}</div></td>
      <td class="right number soft">{from > 0 ? duration(to - from) : ""}</td>
    </tr>
  );
}

export function TaskList({ run, selected }: { run: FullRun; selected: string }) {
  const [most, setMost] = useState(STEP);
  const [open, setOpen] = useState<Record<string, boolean>>({});
  const now = useNow(isOver(run.state) ? 3_600_000 : 1000);
  const all: Span = {
    from: run.created_at ? Date.parse(run.created_at) : now,
    to: run.finished_at ? Date.parse(run.finished_at) : now,
  };
  // Groups first, their instances below them when they are opened.
  const inner = new Map<string, Task[]>();
  for (const task of run.tasks) {
    if (task.group === null) continue;
    const known = inner.get(task.group);
    if (known) known.push(task);
    else inner.set(task.group, [task]);
  }
  const chosen = run.tasks.find((task) => task.id === selected)?.group;
  const rows: preact.JSX.Element[] = [];
  for (const task of run.tasks) {
    if (rows.length > most) break;
    if (task.group !== null) continue;
    const instances = inner.get(task.id) ?? [];
    rows.push(<Row key={task.id} run={run.id} task={task} selected={task.id === selected} all={all} now={now} />);
    if (instances.length === 0) continue;
    const unfolded = open[task.id] ?? (instances.length <= 12 || chosen === task.id);
    rows.push(
      <tr key={`${task.id} more`} class="fold">
        <td colSpan={4}>
          <button type="button" class="link" aria-expanded={unfolded} onClick={() => setOpen({ ...open, [task.id]: !unfolded })}>
            {unfolded ? "Hide" : "Show"} {instances.length} instances
          </button>
        </td>
      </tr>,
    );
    if (unfolded) for (const one of instances.slice(0, most)) rows.push(<Row key={one.id} run={run.id} task={one} selected={one.id === selected} all={all} now={now} />);
  }
  return (
    <>
      <div class="scroll">
        <table class="rows tasks" aria-label="Tasks">
          <thead><tr><th>Task</th><th class="wide">Agent</th><th class="when">When</th><th class="right">Took</th></tr></thead>
          <tbody>{rows.slice(0, most)}</tbody>
        </table>
      </div>
      {rows.length > most && <p class="center"><Button onClick={() => setMost(most + 5 * STEP)}>Show more of {run.tasks.length}</Button></p>}
    </>
  );
}
